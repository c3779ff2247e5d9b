/** Builds the missing images from the list in `images.ts`. Runs in private namespaces. */
import { copyFileSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { SITE_NATS_DIRECTORY } from "@quorate/core";
import { selectedDebian } from "@quorate/fixtures/debian-release";
import { installation } from "@quorate/fixtures/installation";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { installAnsible } from "./ansible-images.ts";
import { once } from "./build-image-once.ts";
import { installPackages, makeBare } from "./debian-images.ts";
import { installEngines } from "./engine-packages.ts";
import { installFaketime } from "./faketime.ts";
import { installHypervisor } from "./hypervisor-packages.ts";
import { run, typeInto } from "./image-shell.ts";
import type { Images } from "./images.ts";
import { installLintian } from "./lintian.ts";
import { LAYER, mountWritableRoot } from "./overlay.ts";
import { installPacemaker } from "./pacemaker-packages.ts";
import { installRpmTools } from "./rpm-tools.ts";
import { installServers } from "./server-packages.ts";
import { installStorage } from "./storage-packages.ts";

interface Options {
  /** The path of the npm package, or "" if no machine needs it. */
  readonly tarball: string;
  readonly withAnsible: boolean;
  readonly images: Images;
  readonly withServers: boolean;
  readonly withPacemaker: boolean;
  readonly withStorage: boolean;
  readonly withEngines: boolean;
  readonly withHypervisor: boolean;
  readonly withLintian: boolean;
  readonly withFaketime: boolean;
}

const options = JSON.parse(process.argv[2] ?? "") as Options;
const { tarball, images, withServers, withHypervisor, withLintian, withFaketime } = options;
const debian = `Debian ${selectedDebian().version}`;
await once(images.bare, `a ${debian} with systemd`, makeBare);
if (options.withAnsible) {
  await once(images.ansible, "layers for Ansible", (place) => installAnsible(images.bare, place));
}
if (withLintian) {
  await once(images.lintian, "a layer with lintian", (place) => installLintian(images.bare, place));
}
if (images.rpms.length > 0) {
  await once(images.rpmTools, "a layer with rpm, dnf and zypper", (place) =>
    installRpmTools(images.bare, place),
  );
}
if (withFaketime) {
  await once(images.faketime, "a layer with libfaketime", (place) =>
    installFaketime(images.bare, place),
  );
}
if (
  tarball !== "" ||
  withServers ||
  withHypervisor ||
  options.withEngines ||
  options.withPacemaker ||
  options.withStorage
) {
  await once(images.debian, `a ${debian} with the packages for a cluster`, (root) =>
    installPackages(images.bare, root),
  );
}
if (withServers) {
  await once(images.servers, "a layer with databases and file servers", (place) =>
    installServers(images.debian, place),
  );
}
if (options.withPacemaker) {
  await once(images.pacemaker, "a layer with Pacemaker", (place) =>
    installPacemaker(images.debian, place),
  );
}
if (options.withStorage) {
  await once(images.storage, "a layer with ZFS and powerman", (place) =>
    installStorage(images.debian, place),
  );
}
if (options.withEngines) {
  await once(images.engines, "a layer with Docker and Podman", (place) =>
    installEngines(images.debian, place),
  );
}
if (withHypervisor) {
  await once(images.hypervisor, "a layer with libvirt and QEMU", (place) =>
    installHypervisor(images.debian, place),
  );
}
if (tarball !== "") {
  await once(images.installed, "an installation of this package", installQuorate);
}

/**
 * Installs the npm package as in docs/operations.md. npm's cache is kept, because the machines have
 * no internet access.
 */
async function installQuorate(archive: string): Promise<void> {
  const disk = join(dirname(tarball), "disk");
  mkdirSync(disk, { recursive: true });
  run("mount", ["-t", "tmpfs", "-o", "mode=0755", "tmpfs", disk]);
  const root = mountWritableRoot(images.debian, disk);
  copyFileSync(tarball, join(root, "root", basename(tarball)));
  // The npm package contains no nats-server, and that of Debian 12 is too old
  const site = join(root, SITE_NATS_DIRECTORY);
  mkdirSync(site, { recursive: true });
  copyFileSync(await findNatsServer(installation.cacheDir), join(site, "nats-server"));
  typeInto(
    root,
    `npm install --silent -g --prefix /usr/lib/quorate-versions/new /root/${basename(tarball)}
/usr/lib/quorate-versions/new/bin/quorate install
printf 'offline=true\\naudit=false\\nfund=false\\nupdate-notifier=false\\n' > /root/.npmrc`,
  );
  // The newest one stays, because a benchmark with `--against` installs two packages
  const others = readdirSync(dirname(archive))
    .filter((name) => name.endsWith(".tar"))
    .map((name) => join(dirname(archive), name))
    .toSorted((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  for (const old of others.slice(1)) rmSync(old);
  run("tar", ["--create", "--xattrs", "--file", archive, "--directory", join(disk, LAYER), "."]);
}
