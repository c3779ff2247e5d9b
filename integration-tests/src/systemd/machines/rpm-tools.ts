/** Debian's builds of the tools that the RHEL family and SUSE use, for the tests of the RPM. */
import { makeLayer } from "./layer.ts";

const PACKAGES = [
  "rpm",
  "rpmlint",
  "dnf",
  "dnf-plugins-core",
  "createrepo-c",
  "fapolicyd",
  "zypper",
  "firewalld",
  "psmisc",
  "needrestart",
  "patchelf",
  "ansible-core",
];

/** Makes a folder with a layer for `bare`. It has no nats-server, and firewalld starts at boot. */
export function installRpmTools(bare: string, place: string): void {
  makeLayer(
    bare,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install ${PACKAGES.join(" ")}
apt-get clean
systemctl disable --quiet fapolicyd`,
  );
}
