/** Debian's Pacemaker with pcs, Redis and SSH, for tests that take over a running cluster. */
import { DEBIAN_12, selectedDebian } from "@quorate/fixtures/debian-release";
import { makeLayer } from "./layer.ts";

const PACKAGES = [
  "pacemaker",
  "pacemaker-cli-utils",
  "corosync",
  "pcs",
  "redis-server",
  "openssh-server",
  "openssh-client",
  // For the cluster of two nodes, which runs Pacemaker 2.1
  ...(selectedDebian() === DEBIAN_12 ? ["fence-agents", "ipmitool", "iputils-ping"] : []),
];
/** The test configures these before it starts them. */
const SERVICES = ["pacemaker", "corosync", "pcsd", "redis-server"];

/** Makes a folder with a layer on top of the image `debian`. */
export function installPacemaker(debian: string, place: string): void {
  makeLayer(
    debian,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install ${PACKAGES.join(" ")}
apt-get clean
systemctl disable --quiet ${SERVICES.join(" ")}`,
  );
}
