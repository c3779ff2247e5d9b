/**
 * `npm run bench:failover [-- --runs 10 --colds 3 --agents quorate|heartbeat --peer DIR]`: how long
 * a cluster of five nodes takes from the crash of one, which is not the DC, until its last resource
 * runs elsewhere, phase by phase; beside a real Pacemaker where the folder that makes one is there.
 * Both sides take turns, because a machine has better and worse minutes. Needs root.
 */
import { availableParallelism, cpus } from "node:os";
import { findNatsServer } from "../../peers/nats-server.ts";
import { oneOf, readToolOptions, usage, whole } from "../../../scripts/tool-options.ts";
import { AGENT_PROVIDERS } from "../testbed/agents.ts";
import { bundlePrograms, installation } from "../testbed/installation.ts";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { measurePeer } from "./failover-peer.ts";
import { PEER_DIR, isPeerReady } from "./peer-cluster.ts";
import { type Sample, renderTable } from "./failover-table.ts";
import { runPrivately } from "./private-program.ts";

const TURNS = 2;

const values = readToolOptions({
  runs: { type: "string", default: "10" },
  colds: { type: "string", default: "2" },
  agents: { type: "string", default: "quorate" },
  peer: { type: "string", default: PEER_DIR },
  "no-peer": { type: "boolean", default: false },
});
const runs = whole("--runs", values.runs, 1);
const colds = whole("--colds", values.colds, 0);
const agents = oneOf("--agents", values.agents, AGENT_PROVIDERS) ?? "quorate";
if (process.getuid?.() !== 0) usage("nodes are namespaces, which need root");
const withPeer = !values["no-peer"] && isPeerReady(values.peer);
await Promise.all([
  findNatsServer(installation.cacheDir),
  findResourceAgents(installation.cacheDir),
]);

bundlePrograms();
const ours: Sample[] = [];
const peer: Sample[] = [];
for (let turn = 0; turn < TURNS; turn++) {
  const share = { runs: shareOf(runs, turn), colds: shareOf(colds, turn) };
  if (share.runs + share.colds === 0) continue;
  ours.push(...(await measureOurs(share)));
  if (withPeer) peer.push(...measurePeer({ dir: values.peer, ...share }));
}
const model = cpus()[0]?.model.trim() ?? "unknown processor";
process.stdout.write(`
5 nodes, 4 groups of address (${agents}:IPaddr2), file system and server. At rest: our
quorate-node without nats-server, and Pacemaker's daemons with Corosync.
Runs: ${runs}, cold starts: ${colds}. ${availableParallelism()} cores, ${model}.

${renderTable(ours, withPeer ? peer : null)}
`);

function shareOf(count: number, turn: number): number {
  return Math.floor((count + TURNS - 1 - turn) / TURNS);
}

async function measureOurs(share: { runs: number; colds: number }): Promise<Sample[]> {
  const options = { runs: String(share.runs), colds: String(share.colds), agents };
  const words = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
  return runPrivately<Sample>("failover-ours.ts", words);
}
