/**
 * Makes the Debian of the machines. Another content of this file makes other images (images.ts).
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { debianRoot } from "../../bare-machine/debian-root.ts";
import { run, typeInto } from "./image-shell.ts";

/** What a server has before anybody installs a cluster on it. */
const SERVER = [
  "systemd-sysv",
  "dbus",
  "ifupdown",
  "iproute2",
  "procps",
  "kmod",
  "ca-certificates",
];
/** For the guides, and for the cluster of the tests: an address, a disk, a web server. */
const FOR_CLUSTER = [
  "libatomic1",
  "nats-server",
  "resource-agents",
  "psmisc",
  "e2fsprogs",
  "nginx-light",
  "curl",
];
const APT = "apt-get -qqy -o Dpkg::Use-Pty=0";

/** Nothing was installed on it for a cluster. */
export async function makeBare(root: string): Promise<void> {
  const archive = await debianRoot();
  mkdirSync(root);
  run("tar", ["--extract", "--file", archive, "--exclude=./dev/*", "--directory", root]);
  writeFileSync(join(root, "etc/dpkg/dpkg.cfg.d/tests"), "force-unsafe-io\n");
  writeFileSync(join(root, "etc/apt/apt.conf.d/00tests"), 'APT::Sandbox::User "root";\n');
  // Machines have no way out: what the guide installs is downloaded now
  typeInto(
    root,
    `apt-get -qq update
${APT} --no-install-recommends install ${SERVER.join(" ")}
apt-get clean
${APT} --download-only install ${FOR_CLUSTER.join(" ")}
rm -f /etc/machine-id`,
  );
}

/** The same with what a cluster needs of Debian. */
export function installPackages(bare: string, root: string): void {
  run("cp", ["-a", "--reflink=auto", bare, root]);
  typeInto(
    root,
    `${APT} install ${FOR_CLUSTER.join(" ")}
apt-get clean
systemctl disable --quiet nats-server nginx`,
  );
}
