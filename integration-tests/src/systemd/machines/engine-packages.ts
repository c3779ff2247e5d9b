/** Debian's container engines, and the daemons that the tests of applications need beside them. */
import { makeLayer } from "./layer.ts";

const PACKAGES = ["docker.io", "podman", "catatonit", "busybox-static", "nfs-common", "postgresql"];
/** A machine's disk is an overlay itself, and its kernel may lack the modules for a bridge. */
const DOCKER = { "storage-driver": "vfs", bridge: "none", iptables: false };

/** Makes a folder with a layer on top of the image `debian`. */
export function installEngines(debian: string, place: string): void {
  makeLayer(
    debian,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install ${PACKAGES.join(" ")}
apt-get clean
systemctl disable --quiet postgresql
mkdir -p /etc/docker
echo '${JSON.stringify(DOCKER)}' >/etc/docker/daemon.json`,
  );
}
