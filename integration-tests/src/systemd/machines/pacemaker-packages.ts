/** Debian's Pacemaker with pcs, Redis and SSH, for takeovers, the twin and the benchmarks. */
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
  // The cluster of two nodes runs Pacemaker 2.1 with IPMI, and the benchmarks need fence_redfish
  ...(selectedDebian() === DEBIAN_12
    ? ["fence-agents", "ipmitool", "iputils-ping"]
    : ["fence-agents-redfish"]),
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
