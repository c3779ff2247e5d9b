/** Builds an image of fresh-image.ts, unless it is cached. Runs in private namespaces. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { selectedDebian } from "@quorate/fixtures/debian-release";
import { cachedMinimalDebian } from "@quorate/fixtures/minimal-debian";
import { output } from "../../../../scripts/package/build-tools.ts";
import { once } from "../machines/build-image-once.ts";
import { run, typeInto } from "../machines/image-shell.ts";
import type { PackageManager } from "./fresh-image.ts";

const APT = "apt-get -qqy -o Dpkg::Use-Pty=0";
const SERVER = "systemd-sysv dbus ifupdown iproute2 procps kmod ca-certificates";
/** rpm cannot install Debian's libatomic1, so the imitated distribution only claims to have it. */
const FOR_RPM = "rpm dnf zypper curl libatomic1";
const MIRRORED =
  "libatomic1 resource-agents psmisc e2fsprogs nginx-light haproxy curl unattended-upgrades";

const { manager, place } = JSON.parse(process.argv[2] ?? "") as {
  manager: PackageManager;
  place: string;
};
await once(place, `a Debian for ${manager}, without Node.js`, async (root) => {
  const archive = await cachedMinimalDebian(selectedDebian());
  mkdirSync(root);
  run("tar", ["--extract", "--file", archive, "--exclude=./dev/*", "--directory", root]);
  writeFileSync(join(root, "etc/dpkg/dpkg.cfg.d/tests"), "force-unsafe-io\n");
  writeFileSync(join(root, "etc/apt/apt.conf.d/00tests"), 'APT::Sandbox::User "root";\n');
  typeInto(
    root,
    `apt-get -qq update
${APT} --no-install-recommends install ${SERVER} ${manager === "dnf" ? FOR_RPM : ""}
apt-get clean
rm -f /etc/machine-id`,
  );
  if (manager === "apt") mirrorDebian(root);
});

/** The machines cannot reach Debian's archive, so a directory with some packages replaces it. */
function mirrorDebian(root: string): void {
  typeInto(
    root,
    `${APT} --download-only install ${MIRRORED}
mkdir /srv/debian
mv /var/cache/apt/archives/*.deb /srv/debian
rm -r /var/lib/apt/lists/*
echo 'deb [trusted=yes] file:/srv/debian ./' >/etc/apt/sources.list`,
  );
  const cwd = join(root, "srv/debian");
  output("sh", ["-ec", "apt-ftparchive packages . >Packages; apt-ftparchive release . >Release"], {
    cwd,
  });
}
