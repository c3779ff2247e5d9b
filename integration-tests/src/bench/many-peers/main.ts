/**
 * Measures one real node among many emulated nodes. `runProgram` starts this program in
 * private namespaces: `node main.ts --nodes 64 --seconds 20`. The measurements are the real node's
 * idle CPU use as DC and as follower, and how soon the DC reports a lost node. Prints one JSON line
 * per measurement.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { busSubjects } from "@quorate/core";
import { connectBus, createLogger, createPacketSeal } from "@quorate/runtime";
import { readToolOptions, whole } from "../../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { IDLE_WARM_UP_MS } from "../idle-cost.ts";
import { processorShares } from "../process-cpu.ts";
import { EmulatedEngines } from "./emulated-engines.ts";
import { EmulatedMembers } from "./emulated-members.ts";
import { CLUSTER, startOneOf } from "./start-real-node.ts";

export type ManyPeersSample =
  | { readonly kind: "leads" | "follows"; readonly percent: number }
  /** The time from the node's last heartbeat until its loss is reported. */
  | { readonly kind: "lost"; readonly noticedMs: number };

const START_MS = 120_000;
/** The number of nodes that are lost, one at a time. */
const LOST = 3;
const LOST_PAUSE_MS = 6_000;

const values = readToolOptions({
  nodes: { type: "string", default: "64" },
  seconds: { type: "string", default: "20" },
});
const nodes = whole("--nodes", values.nodes, 3);
const watchedMs = 1_000 * whole("--seconds", values.seconds, 1);

const { cluster, real, peers, busUrl, stop } = await startOneOf(
  nodes,
  process.env["QUORATE_TEST_DIR"]!,
);
const log = createLogger({ service: "emulated", node: "others", level: "warn" });
const bus = await connectBus({ servers: [busUrl], log, name: "emulated" });
const seal = createPacketSeal(readFileSync(join(real.dir, "cluster.key"), "utf8").trim());
const subject = busSubjects(CLUSTER).beat;
const members = new EmulatedMembers({ cluster: CLUSTER, real, peers, seal, bus, subject });
const names = peers.map(({ name }) => name);
const engines = new EmulatedEngines({ cluster: CLUSTER, real: real.name, peers: names, bus });
engines.start();
await members.start();
const client = cluster.client(real.name);
await cluster.until(
  `all ${nodes} nodes to be online`,
  async () => (await client.status()).nodes.filter(({ online }) => online).length === nodes,
  START_MS,
);
await watch("leads");
for (const name of names.slice(-LOST)) await lose(name);
await sleep(LOST_PAUSE_MS);
engines.lead(names[0]!, () => members.isIdle);
await cluster.until(
  "another leader",
  async () => (await client.status()).dc !== real.name,
  START_MS,
);
await watch("follows");
engines.stop();
await members.stop();
await cluster.machine(real.name).stopProgram("node");
await bus.close();
await stop();
process.exit(0);

async function watch(kind: "leads" | "follows"): Promise<void> {
  await sleep(IDLE_WARM_UP_MS);
  const before = members.fullHeartbeats;
  const [percent = Number.NaN] = await processorShares(installation.program("node"), watchedMs);
  const full = members.fullHeartbeats - before;
  if (full > 0) process.stderr.write(`warning: the node left idle mode for ${full} heartbeats\n`);
  print({ kind, percent });
}

async function lose(name: string): Promise<void> {
  let reportedMs: number | null = null;
  const events = client.followEvents({
    live: true,
    onEvent({ type, node }) {
      if (type === "node.lost" && node === name) reportedMs = performance.now();
    },
    onError: (error, willRetry) => {
      if (!willRetry) process.stderr.write(`${error.message}\n`);
    },
  });
  await sleep(LOST_PAUSE_MS);
  const silentMs = performance.now();
  members.switchOff(name);
  const atMs = await cluster.until(
    `${name} to be lost`,
    () => Promise.resolve(reportedMs),
    START_MS,
  );
  print({ kind: "lost", noticedMs: atMs - silentMs });
  members.switchOn(name);
  events.close();
}

function print(sample: ManyPeersSample): void {
  process.stdout.write(`${JSON.stringify(sample)}\n`);
}
