/**
 * Measures the cost of a configuration change. `runProgram` starts this program in private
 * namespaces: `node changes.ts --seconds N --many N`. Concurrent writers change options of a
 * five-node cluster through the API. Each writer waits for the reply before it sends its next
 * change. Prints one JSON line per measurement.
 */
import { readdirSync, readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type QuorateClient, connectClient } from "@quorate/client";
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { IDLE_WARM_UP_MS } from "./idle-cost.ts";
import { nodeMemories } from "./node-memory.ts";
import { isProgram, processorSecondsOf } from "./process-cpu.ts";
import { percentile } from "./table.ts";

export type ChangesSample =
  | {
      readonly kind: "changes";
      /** The number of concurrent changes. */
      readonly writers: number;
      readonly perSecond: number;
      readonly p50Ms: number;
      readonly p99Ms: number;
      /** The CPU time per change on the leader and on one follower, excluding nats-server. */
      readonly leaderMs: number;
      readonly followerMs: number;
    }
  /**
   * The effect of a long series of changes on memory and throughput. The option `--many` sets the
   * number of changes.
   */
  | {
      readonly kind: "lasting";
      /** The memory use of each node, before and after the changes. */
      readonly beforeMb: readonly number[];
      readonly afterMb: readonly number[];
      /** Throughput in each quarter of the run. */
      readonly perSecond: readonly number[];
    };

const NODES = 5;
const GROUPS = 4;
/** The wait before measuring, long enough for each policy-engine to finish its JIT warm-up. */
const WARM_UP_MS = 20_000;
/** The number of concurrent writers in the long series of changes (option `--many`). */
const WRITERS_OF_MANY = 8;
const QUARTERS = 4;

interface Outcome {
  readonly seconds: number;
  readonly timesMs: readonly number[];
}

const values = readToolOptions({
  seconds: { type: "string", default: "10" },
  many: { type: "string", default: "0" },
  writers: { type: "string", default: "1,8,32" },
});
const seconds = whole("--seconds", values.seconds, 1);
const many = whole("--many", values.many, 0);
const crowds = values.writers
  .split(",")
  .filter((text) => text !== "")
  .map((text) => whole("--writers", text, 1));

const cluster = await startTestCluster({
  nodes: NODES,
  groups: GROUPS,
  logLevel: "info",
});
const clients: QuorateClient[] = [];
try {
  cluster.owners.stop();
  cluster.events.close();
  await sleep(WARM_UP_MS);
  const { dc } = await cluster.status();
  const pids = await nodeProcesses();
  const [leader, ...followers] = [...pids].toSorted(
    ([a], [b]) => Number(b === dc) - Number(a === dc),
  );
  for (const name of pids.keys()) clients.push(connectTo(name));
  for (const writers of crowds) {
    const costs = (): number[] => [leader!, ...followers].map(([, pid]) => processorSecondsOf(pid));
    const before = costs();
    const { timesMs, seconds: took } = await write(writers, (_, ms) => ms >= seconds * 1_000);
    const each = costs().map((cost, at) => (1_000 * (cost - before[at]!)) / timesMs.length);
    print({
      kind: "changes",
      writers,
      perSecond: timesMs.length / took,
      p50Ms: percentile(timesMs, 50),
      p99Ms: percentile(timesMs, 99),
      leaderMs: each[0]!,
      followerMs: each.slice(1).reduce((sum, ms) => sum + ms, 0) / followers.length,
    });
  }
  if (many > 0) print(await writeMany());
} finally {
  for (const client of clients) client.close();
  await cluster.close();
}
process.exit(0);

async function writeMany(): Promise<ChangesSample> {
  const program = installation.program("node");
  await sleep(IDLE_WARM_UP_MS);
  const beforeMb = nodeMemories(program);
  const share = Math.ceil(many / QUARTERS);
  const perSecond: number[] = [];
  while (perSecond.length < QUARTERS) {
    const { seconds: took } = await write(WRITERS_OF_MANY, (asked) => asked >= share);
    perSecond.push(share / took);
    process.stderr.write(`${perSecond.length * share} of ${many} changes\n`);
  }
  await sleep(IDLE_WARM_UP_MS);
  return { kind: "lasting", beforeMb, afterMb: nodeMemories(program), perSecond };
}

/**
 * Runs concurrent writers until `isEnough` returns true. The writers are spread over the nodes, and
 * each writer changes a different option.
 */
async function write(
  writers: number,
  isEnough: (asked: number, ms: number) => boolean,
): Promise<Outcome> {
  const timesMs: number[] = [];
  const startedMs = performance.now();
  let asked = 0;
  const writer = async (number: number): Promise<void> => {
    const client = clients[number % clients.length]!;
    while (!isEnough(asked, performance.now() - startedMs)) {
      asked += 1;
      const beganMs = performance.now();
      await change(client, number, asked);
      timesMs.push(performance.now() - beganMs);
    }
  };
  await Promise.all(Array.from({ length: writers }, (_, number) => writer(number)));
  return { seconds: (performance.now() - startedMs) / 1_000, timesMs };
}

async function change(client: QuorateClient, writer: number, value: number): Promise<void> {
  const nvpair = `<nvpair id="load-${writer}" name="load-${writer}" value="${value}"/>`;
  const xml = `<crm_config><cluster_property_set id="load">${nvpair}</cluster_property_set></crm_config>`;
  const operation = { kind: "modify", section: "crm_config", xml, allowCreate: true } as const;
  await client.cibApply(operation, "the benchmark");
}

function connectTo(node: string): QuorateClient {
  const { dir } = cluster.machine(node).place;
  return connectClient({ address: `unix:${dir}/run/policy-engine.sock` });
}

/** Returns the pid of each machine's quorate-node, found by its network namespace. */
async function nodeProcesses(): Promise<ReadonlyMap<string, number>> {
  const program = installation.program("node");
  const running = readdirSync("/proc").filter(
    (name) => /^\d+$/.test(name) && isProgram(name, program),
  );
  const found = new Map<string, number>();
  for (const [name, machine] of cluster.machines) {
    const { stdout } = await machine.run("readlink /proc/self/ns/net");
    const pid = running.find((one) => readlinkSync(`/proc/${one}/ns/net`) === stdout.trim());
    if (pid === undefined) throw new Error(`no quorate-node is running on ${name}`);
    found.set(name, Number(pid));
  }
  return found;
}

function print(sample: ChangesSample): void {
  process.stdout.write(`${JSON.stringify(sample)}\n`);
}
