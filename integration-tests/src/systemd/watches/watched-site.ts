/** A cluster whose first node runs one resource for each agent that is watched by default. */
import { until } from "../../testbed/until.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import { WAIT } from "../unit-resources/unit-cluster.ts";

export const OTHER_ADDRESS = "10.77.0.101";
const STANDIN = "/usr/lib/quorate/deploy/ocf/standin/pvfs2-standin";

export const WATCHED_SITE: string = `property stonith-enabled=true symmetric-cluster=false
op_defaults timeout=120s
primitive power stonith:fence_test_power params ip=${TEST_ADDRESS} op monitor interval=60s
location power-on-node3 power 100: node3
`;

/** The values are expanded by the shell of node1. */
const RESOURCES = {
  address: `ocf:quorate:IPaddr2 params ip=${ADDRESS} cidr_netmask=24`,
  disk: "ocf:quorate:Filesystem params device=/dev/sdb directory=/var/www/html fstype=ext4",
  pvfs2: `ocf:quorate:PVFS2 params fsconfig=/etc/pvfs2.conf ip=127.0.0.1 \
    daemon=${STANDIN}-server checkutil=${STANDIN}-check`,
  unit: "systemd:app",
  "debian-address": `ocf:heartbeat:IPaddr2 params ip=${OTHER_ADDRESS} cidr_netmask=24`,
  "debian-disk": "ocf:heartbeat:Filesystem params device=none directory=/srv/scratch fstype=tmpfs",
  nginx: "ocf:heartbeat:nginx",
  redis: "ocf:heartbeat:redis",
  pgsql: `ocf:heartbeat:pgsql params socketdir=/run/postgresql \
    pgctl=$(echo /usr/lib/postgresql/*/bin/pg_ctl) \
    pgdata=$(echo /var/lib/postgresql/*/main) config=$(echo /etc/postgresql/*/main/postgresql.conf)`,
  // The agent's default, mysqld_safe, would restart the server itself
  mysql: "ocf:heartbeat:mysql params binary=/usr/sbin/mariadbd",
};

const PREPARE = `set -e
mkdir -p /srv/scratch
systemctl stop mariadb.socket
install -d -o mysql -g adm /var/log/mysql
printf 'HostID tcp://127.0.0.1:3334\\nStorageSpace /srv/pvfs2\\n' >/etc/pvfs2.conf
printf '[Service]\\nExecStart=/bin/sleep infinity\\nExecReload=/bin/true\\n' \
  >/etc/systemd/system/app.service
systemctl daemon-reload
cat >/root/watched.crm <<END
${Object.entries(RESOURCES)
  .map(([id, agent]) => `primitive ${id} ${agent} op monitor interval=60s timeout=120s`)
  .join("\n")}
${Object.keys(RESOURCES)
  .map((id) => `location ${id}-here ${id} resource-discovery=exclusive 100: node1`)
  .join("\n")}
END
quorate configure load update /root/watched.crm`;

export interface WatchedSite {
  readonly cluster: ObservedCluster;
  /** The machine that runs the resources. */
  readonly here: SystemdMachine;
  readonly quorate: (args: string) => Promise<string>;
  /** Waits until the resource's recurring monitor has passed. */
  readonly monitored: (id: string) => Promise<void>;
  /** Cleans up the resource, and waits for its probe and its monitor. */
  readonly refresh: (id: string) => Promise<void>;
  /** Waits until the executor has a pidfd for the process in the file. */
  readonly watched: (pidFile: string) => Promise<void>;
  readonly unwatched: (pidFile: string) => Promise<void>;
}

/** Creates the resources on a cluster that runs `WATCHED_SITE`, and has the servers installed. */
export async function withWatches(cluster: ObservedCluster): Promise<WatchedSite> {
  const here = cluster.machine("node1");
  const waitFor = async (what: string, isSo: () => Promise<boolean>): Promise<void> => {
    await until(what, isSo, { timeoutMs: WAIT.timeout });
  };
  const quorate = (args: string): Promise<string> => here.must(`quorate ${args} 2>&1`);
  const monitored = (id: string): Promise<void> =>
    waitFor(`the monitor of ${id}`, async () => {
      const { xml } = await cluster.client("node1").cibQuery("status");
      const [failure] = cluster.events.find({ type: "resource.failed", resource: id }).slice(-1);
      if (failure !== undefined && failure.data["intervalMs"] === "0")
        throw new Error(failure.message);
      // A cleanup keeps the monitor's entry, and marks the history until the probe has ended
      if (new RegExp(`<lrm_resource id="${id}"[^>]* quorate-unverified`).test(xml)) return false;
      return new RegExp(`<lrm_rsc_op id="${id}_monitor_60000"[^>]* rc-code="0"`).test(xml);
    });
  const hasPidfd = async (pidFile: string): Promise<boolean> => {
    const { stdout } = await here.run(`grep -sx "Pid:.$(cat ${pidFile})" \
      /proc/$(systemctl show --value -p MainPID quorate-executor)/fdinfo/*`);
    return stdout !== "";
  };
  await here.must(PREPARE);
  return {
    cluster,
    here,
    quorate,
    monitored,
    async refresh(id) {
      await quorate(`resource cleanup ${id}`);
      await cluster.settled();
      await monitored(id);
    },
    watched: (file) => waitFor(`a watch of ${file}`, () => hasPidfd(file)),
    unwatched: (file) => waitFor(`no watch of ${file}`, async () => !(await hasPidfd(file))),
  };
}
