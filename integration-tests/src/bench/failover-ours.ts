/**
 * Our side of the failover benchmark, as a program in namespaces of its own (failover.ts starts
 * it): `node failover-ours.ts --runs N --colds N --agents quorate|heartbeat --look rest,memory`. A
 * cluster of five nodes as in the demo is looked at while nothing happens, and loses a node that is
 * not the DC, again and again. `--witnesses N` adds nodes that only vote. One line of JSON per
 * measurement.
 */
import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { whole, oneOf, readToolOptions } from "../../../scripts/tool-options.ts";
import { AGENT_PROVIDERS } from "../testbed/agents.ts";
import { installation } from "../testbed/installation.ts";
import { startTestCluster } from "../testbed/test-cluster.ts";
import type { ColdStart, Failover, Sample } from "./failover-table.ts";
import { nodeMemories } from "./node-memory.ts";
import { processorShares } from "./rest-cost.ts";

const NODES = 5;
const GROUPS = 4;
const MEMBERS = 3;
const PATIENCE_MS = 120_000;
/** So that what follows a recovery (monitors, placement) is over before the next crash. */
const REST_MS = 3_000;
/** A policy-engine rehearses decisions for a while after its start. */
const CALM_MS = 20_000;
const WATCHED_MS = 20_000;
const run = promisify(execFile);
const STATUS_CALLS = 10;
const STATUS_MS_MAX = 120_000;
const LOOKS = ["rest", "memory", "status"] as const;

const values = readToolOptions({
  runs: { type: "string", default: "1" },
  colds: { type: "string", default: "0" },
  agents: { type: "string", default: "quorate" },
  witnesses: { type: "string", default: "0" },
  look: { type: "string", default: "rest" },
});
const runs = whole("--runs", values.runs, 0);
const colds = whole("--colds", values.colds, 0);
const agents = oneOf("--agents", values.agents, AGENT_PROVIDERS) ?? "quorate";
const witnesses = Array.from(
  { length: whole("--witnesses", values.witnesses, 0) },
  (_, at) => `node${NODES + 1 + at}`,
);
const looks = values.look.split(",").filter((word) => word !== "");
for (const word of looks) oneOf("--look", word, LOOKS);

const lookAt = { rest: lookAtRest, memory: lookAtMemory, status: callStatus };
const cluster = await startTestCluster({
  nodes: NODES + witnesses.length,
  witnesses,
  groups: GROUPS,
  agents,
  logLevel: "info",
});
try {
  // Looking who holds what costs the processor more than the cluster does
  cluster.owners.stop();
  if (looks.length > 0) await new Promise((resolve) => setTimeout(resolve, CALM_MS));
  for (const look of LOOKS) if (looks.includes(look)) await lookAt[look]();
  for (let run = 0; run < runs; run++) print({ kind: "failover", ...(await failOver(run)) });
  for (let run = 0; run < colds; run++) print({ kind: "cold", ...(await coldStart()) });
} finally {
  await cluster.close();
}
process.exit(0);

async function lookAtRest(): Promise<void> {
  const shares = await processorShares(installation.program("node"), WATCHED_MS);
  for (const daemonsPercent of shares) print({ kind: "rest", daemonsPercent });
}

async function lookAtMemory(): Promise<void> {
  const memories = nodeMemories(installation.program("node"));
  for (const megabytes of memories) print({ kind: "memory", megabytes });
}

async function callStatus(): Promise<void> {
  const { dir } = cluster.machine("node1").place;
  const env = {
    PATH: process.env["PATH"] ?? "",
    HOME: dir,
    // Five nodes cannot all have theirs where the command looks for it by itself
    QUORATE_SOCKET: join(dir, "run", "policy-engine.sock"),
  };
  const command = join(dirname(installation.program("quorate")), "..", "bin", "quorate");
  // The first call may fill a cache
  for (let call = 0; call <= STATUS_CALLS; call++) {
    const startedMs = performance.now();
    await run(command, ["status", "-1"], { env, timeout: STATUS_MS_MAX });
    if (call > 0) print({ kind: "status", tookMs: performance.now() - startedMs });
  }
}

async function failOver(run: number): Promise<Failover> {
  await rest();
  const { dc } = await cluster.status();
  const places = await Promise.all(Array.from({ length: GROUPS }, (_, at) => cluster.nodeOf(at)));
  const groups = [...places.keys()].filter((at) => places[at] !== null && places[at] !== dc);
  const group = groups[run % groups.length]!;
  const victim = places[group]!;
  const after = cluster.events.mark();
  const crashedMs = Date.now();
  await cluster.crash(victim);
  const resource = `server${group}_*`;
  const started = (): number[] =>
    cluster.events.find({ type: "resource.started", resource, after }).map(({ atMs }) => atMs);
  await cluster.until(
    `server${group} to run elsewhere`,
    () => Promise.resolve(started().length === MEMBERS),
    PATIENCE_MS,
  );
  const since = (atMs: number | undefined): number => (atMs ?? Number.NaN) - crashedMs;
  const at = (type: string): number =>
    since(cluster.events.find({ type, node: victim, after })[0]?.atMs);
  const [address, filesystem, daemon] = started();
  const offAt = cluster.switchings.find(({ node, atMs }) => node === victim && atMs >= crashedMs);
  const result = {
    noticedMs: at("node.lost"),
    orderedMs: at("fencing.started"),
    offMs: since(offAt?.atMs),
    confirmedMs: at("fencing.succeeded"),
    addressMs: since(address),
    filesystemMs: since(filesystem),
    lastMs: since(daemon),
  };
  await cluster.powerOn(victim);
  await cluster.settled();
  return result;
}

/** The power of all nodes is cut and comes back: until every resource runs again. */
async function coldStart(): Promise<ColdStart> {
  await rest();
  const all = [...cluster.machines.keys()];
  await cluster.crash(...all);
  const startedMs = Date.now();
  await cluster.powerOn(...all);
  await cluster.settled(all);
  return { runningMs: Date.now() - startedMs };
}

async function rest(): Promise<void> {
  await cluster.settled();
  await new Promise((resolve) => setTimeout(resolve, REST_MS));
}

function print(sample: Sample): void {
  process.stdout.write(`${JSON.stringify(sample)}\n`);
}
