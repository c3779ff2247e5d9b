/** Debian's servers and their resource agents, for clusters that run databases or share files. */
import { makeLayer } from "./layer.ts";

/** The agent of PostgreSQL needs Pacemaker's package; nothing of it is started. */
const PACKAGES = [
  "redis-server",
  "postgresql",
  "pgbackrest",
  "resource-agents-paf",
  "mariadb-server",
  "bc",
  "nfs-kernel-server",
  "nginx",
  "apache2",
  "curl",
];
/** Each test starts what it needs. */
const SERVICES = [
  "redis-server",
  "postgresql",
  "mariadb",
  "pacemaker",
  "corosync",
  "nfs-server",
  "rpcbind.socket",
  "rpcbind",
  "nginx",
  "apache2",
];

/** Makes a folder with a layer for disks that lies on `debian`. */
export function installServers(debian: string, place: string): void {
  makeLayer(
    debian,
    place,
    `apt-get -qq update
apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install ${PACKAGES.join(" ")}
apt-get clean
systemctl disable --quiet ${SERVICES.join(" ")}`,
  );
}
