/** Debian's builds of the tools that the RHEL family and SUSE use, for the tests of the RPM. */
import { makeLayer } from "./layer.ts";

const PACKAGES = [
  "rpm",
  "rpmlint",
  "dnf",
  "python3-dateutil",
  "python3-dbus",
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
# This package conflicts with zypper, so only one of its plug-ins is unpacked
apt-get -qq download dnf-plugins-core
dpkg --fsys-tarfile dnf-plugins-core_*.deb | tar -x -C / --wildcards '*/needs_restarting.py' '*/dnfpluginscore'
rm dnf-plugins-core_*.deb
apt-get clean
systemctl disable --quiet fapolicyd`,
  );
}
