/** Debian's libvirt and QEMU, an assembler for the guest, and Pacemaker for the benchmark. */
import { makeLayer } from "./layer.ts";

const PACKAGES = [
  "libvirt-daemon-system libvirt-clients qemu-system-x86 swtpm swtpm-tools binutils",
  "openssh-server openssh-client netcat-openbsd nftables libxml2-utils",
  "pacemaker pacemaker-cli-utils corosync",
];

/** Makes a folder with a layer on top of the image `debian`. */
export function installHypervisor(debian: string, place: string): void {
  makeLayer(
    debian,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install ${PACKAGES.join(" ")}
apt-get clean
systemctl disable --quiet pacemaker corosync`,
  );
}
