/** Debian's ZFS in user space, and powerman with its fence agent, for the Lustre recipe. */
import { makeLayer } from "./layer.ts";

const PACKAGES = ["zfs-fuse", "powerman", "freeipmi-tools", "fence-agents"];

/** Makes a folder with a layer for disks that lies on `debian`. */
export function installStorage(debian: string, place: string): void {
  makeLayer(
    debian,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install ${PACKAGES.join(" ")}
apt-get clean
systemctl disable --quiet zfs-fuse powerman`,
  );
}
