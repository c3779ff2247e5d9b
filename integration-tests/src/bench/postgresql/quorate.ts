/** Sets up Quorate with `quorate init`, and PostgreSQL with `quorate database create`. */
import { FENCING } from "../../databases/database-cluster.ts";
import { followSection, recipeAt } from "../../databases/guide.ts";
import {
  CREATED_POSTGRESQL,
  CREATE_POSTGRESQL,
  POSTGRESQL,
  type SqlServer,
} from "../../databases/sql-servers.ts";
import { startSystemdCluster } from "../../systemd/machines/cluster.ts";
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import type { ObservedCluster } from "../../systemd/machines/observed-cluster.ts";
import { hasFile } from "../packages.ts";
import { DISK_MB, type Database, type Roles } from "./database.ts";

const CREATE_COMMAND = "services/quorate/src/commands/database/create.ts";
/** Covers the period of the heartbeats. A killed server is noticed by its watch, at any time. */
const PERIOD_MS = 1_000;

/** `commit` is that of the installed package. One without the command follows its own recipe. */
export async function startQuorate(commit: string | null): Promise<Database> {
  const hardware = { servers: true, dataDisks: false, diskMb: DISK_MB };
  const cluster = await startSystemdCluster({ ...hardware, site: FENCING });
  await cluster.pollingClient.stop(); // there is no web server
  const isByHand = commit !== null && !hasFile(commit, CREATE_COMMAND);
  const server = isByHand ? POSTGRESQL : CREATED_POSTGRESQL;
  if (isByHand)
    await followSection(server.section, cluster.machines, {
      edit: () => recipeAt(commit, server.name),
    });
  else await cluster.machine("node1").must(CREATE_POSTGRESQL);
  const quorate = (words: string): Promise<string> =>
    cluster.machine("node1").must(`quorate ${words}`);
  return {
    rack: cluster,
    addresses: [ADDRESS],
    rewinds: !isByHand,
    async settings() {
      const config = await quorate("configure show");
      const values = config.match(/pause-tolerance=\S+|monitor .*role=\w+( \S+=\S+)*/g) ?? [];
      return [`quorate ${(await quorate("--version")).trim()}`, ...values].join(", ");
    },
    roles: () => readRoles(cluster, server),
    async reset() {
      // Quorate delays the restart of a resource that has failed shortly before
      await quorate(`resource cleanup ${server.primitive}`);
      await quorate(`resource clear ${server.clone}`);
    },
    delayMs: async (_primary, phase) => phase * PERIOD_MS,
    async switchOver({ standby }) {
      // Without --keep, the command waits for two more monitors before it removes its constraint
      await quorate(`resource move ${server.clone} ${standby} --keep --promoted`);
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

async function readRoles(
  cluster: ObservedCluster,
  { primitive, clone }: SqlServer,
): Promise<Roles | null> {
  const { resources, votes } = await cluster.status();
  const instances = resources.find(({ id }) => id === clone)?.children ?? [];
  const nodesIn = (wanted: string): readonly string[] =>
    instances
      .filter(({ role, failed }) => role === wanted && !failed)
      .flatMap(({ nodes }) => nodes);
  const [primary] = nodesIn("Promoted");
  const standbys = nodesIn("Unpromoted");
  if (primary === undefined || standbys.length < 2 || votes.present < 3) return null;
  const client = cluster.client(primary);
  const sections = await Promise.all([client.cibQuery("nodes"), client.cibQuery("status")]);
  const score = new RegExp(`"master-${primitive}" value="[1-9]`, "g");
  const scores = sections.flatMap(({ xml }) => xml.match(score) ?? []);
  const isIdle = (await client.dcWork())?.isIdle === true;
  return isIdle && scores.length >= 3 ? { primary, standby: standbys[0]! } : null;
}
