/** Sets up Quorate with `quorate init`, and PostgreSQL by the steps of docs/recipes/databases.md. */
import { FENCING } from "../../databases/database-cluster.ts";
import { followSection } from "../../databases/guide.ts";
import { startSystemdCluster } from "../../systemd/machines/cluster.ts";
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import type { ObservedCluster } from "../../systemd/machines/observed-cluster.ts";
import { DISK_MB, type Database, type Roles } from "./database.ts";

const CLONE = "postgresql-ha";
/** Covers the period of the heartbeats. A killed server is noticed by its watch, at any time. */
const PERIOD_MS = 1_000;

export async function startQuorate(): Promise<Database> {
  const hardware = { servers: true, dataDisks: false, diskMb: DISK_MB };
  const cluster = await startSystemdCluster({ ...hardware, site: FENCING });
  await cluster.pollingClient.stop(); // there is no web server
  await followSection("PostgreSQL", cluster.machines);
  const quorate = (words: string): Promise<string> =>
    cluster.machine("node1").must(`quorate ${words}`);
  return {
    rack: cluster,
    addresses: [ADDRESS],
    async settings() {
      const config = await quorate("configure show");
      const values = config.match(/pause-tolerance=\S+|monitor .*role=\w+( \S+=\S+)*/g) ?? [];
      return [`quorate ${(await quorate("--version")).trim()}`, ...values].join(", ");
    },
    roles: () => readRoles(cluster),
    async reset() {
      // Quorate delays the restart of a resource that has failed shortly before
      await quorate("resource cleanup postgresql");
      await quorate(`resource clear ${CLONE}`);
    },
    delayMs: async (_primary, phase) => phase * PERIOD_MS,
    async switchOver({ standby }) {
      // Without --keep, the command waits for two more monitors before it removes its constraint
      await quorate(`resource move ${CLONE} ${standby} --keep --promoted`);
    },
    timeline: async (sinceMs) =>
      cluster.events
        .find({})
        .filter(({ atMs }) => atMs >= sinceMs)
        .map(({ atMs, type, message, data }) => {
          const agent = "execMs" in data ? ` [agent: ${data["execMs"]} ms]` : "";
          return { atMs, text: `${type}: ${message}${agent}` };
        }),
  };
}

async function readRoles(cluster: ObservedCluster): Promise<Roles | null> {
  const { resources, votes } = await cluster.status();
  const instances = resources.find(({ id }) => id === CLONE)?.children ?? [];
  const nodesIn = (wanted: string): readonly string[] =>
    instances
      .filter(({ role, failed }) => role === wanted && !failed)
      .flatMap(({ nodes }) => nodes);
  const [primary] = nodesIn("Promoted");
  const standbys = nodesIn("Unpromoted");
  if (primary === undefined || standbys.length < 2 || votes.present < 3) return null;
  const client = cluster.client(primary);
  const sections = await Promise.all([client.cibQuery("nodes"), client.cibQuery("status")]);
  const scores = sections.flatMap(
    ({ xml }) => xml.match(/"master-postgresql" value="[1-9]/g) ?? [],
  );
  const isIdle = (await client.dcWork())?.isIdle === true;
  return isIdle && scores.length >= 3 ? { primary, standby: standbys[0]! } : null;
}
