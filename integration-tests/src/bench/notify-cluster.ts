/**
 * Runs the cluster for the notifier benchmark. notify.ts starts this program in its own namespaces.
 * Prints one JSON line per measurement.
 */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { type OwnProgram, installation } from "@quorate/fixtures/installation";
import { processesOf } from "../testbed/processes.ts";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { processorSeconds } from "./process-cpu.ts";
import type { NotifySample } from "./notify-table.ts";

const TYPE = "test.note";
/** The wait before measuring, long enough for each policy-engine to finish its JIT warm-up. */
const WARM_UP_MS = 20_000;
/**
 * The pause between two events. The length varies, so that events do not fall into step with
 * periodic timers.
 */
const QUIET_MS = { least: 50, more: 100 };
const AT_ONCE = 100;
/** The timeout for one step, which must exceed the notifier's longest retry delay. */
const STEP_TIMEOUT_MS = 120_000;
const MEMORY_SAMPLES = 4;

interface CloudEvent {
  readonly data: { readonly facts: Readonly<Record<string, string>> };
}

const values = readToolOptions({
  events: { type: "string", default: "0" },
  backlog: { type: "string", default: "0" },
  waiting: { type: "string", default: "0" },
});
/** The arrival time of each event, by event number. */
const received = new Map<string, number>();
let webhook: WebhookSink;
const cluster = await startTestCluster({
  nodes: 3,
  groups: 0,
  programs: "services",
  logLevel: "warn",
  async sinks({ hostAddress }) {
    webhook = await startWebhookSink({
      address: hostAddress,
      onEvent({ event, atMs }) {
        const { facts } = (event as unknown as CloudEvent).data;
        received.set(facts["number"]!, atMs);
      },
    });
    return [{ name: "bench", kind: "webhook", url: webhook.url, match: [TYPE] }];
  },
});
let last = 0;
try {
  cluster.owners.stop();
  cluster.events.close();
  await sleep(WARM_UP_MS);
  await measureTrips(whole("--events", values.events, 0));
  await measureBacklog(whole("--backlog", values.backlog, 0));
  await measureMemory(whole("--waiting", values.waiting, 0));
} finally {
  await cluster.close();
  await webhook!.close();
}
process.exit(0);

async function measureTrips(count: number): Promise<void> {
  for (let done = 0; done < count; done += 1) {
    const startedMs = performance.timeOrigin + performance.now();
    const number = await raise();
    const commitMs = performance.timeOrigin + performance.now() - startedMs;
    await arrival(number);
    print({ kind: "trip", commitMs, receivedMs: received.get(number)! - startedMs });
    await sleep(QUIET_MS.least + ((done * 37) % QUIET_MS.more));
  }
}

async function measureBacklog(count: number): Promise<void> {
  if (count === 0) return;
  webhook.setFault({ kind: "status", status: 503 });
  await raiseMany(count);
  received.clear();
  const before = processorSeconds(installation.program("notifier"));
  webhook.setFault({ kind: "none" });
  await cluster.until(
    "the backlog to arrive",
    async () => received.size === count,
    STEP_TIMEOUT_MS + count * 10,
  );
  const processorMs = 1_000 * (processorSeconds(installation.program("notifier")) - before);
  const times = [...received.values()];
  const ms = Math.max(...times) - Math.min(...times);
  print({ kind: "backlog", events: count, ms, processorMs });
}

async function measureMemory(count: number): Promise<void> {
  if (count === 0) return;
  webhook.setFault({ kind: "status", status: 503 });
  for (let step = 1; step <= MEMORY_SAMPLES; step += 1) {
    await raiseMany(Math.ceil(count / MEMORY_SAMPLES));
    print({
      kind: "memory",
      events: step * Math.ceil(count / MEMORY_SAMPLES),
      notifierBytes: residentBytes("notifier"),
      policyEngineBytes: residentBytes("policy-engine"),
    });
  }
}

/** Raises an event, and returns its number once it is committed. */
async function raise(): Promise<string> {
  last += 1;
  const number = String(last);
  const data = { number };
  const alarm = { type: TYPE, severity: "info", message: "one of many", data } as const;
  await cluster.client("node1").raiseAlarm(alarm);
  return number;
}

async function raiseMany(count: number): Promise<void> {
  for (let done = 0; done < count; done += AT_ONCE) {
    await Promise.all(Array.from({ length: Math.min(AT_ONCE, count - done) }, raise));
  }
}

async function arrival(number: string): Promise<void> {
  await cluster.until(
    `event ${number} to arrive`,
    async () => received.has(number),
    STEP_TIMEOUT_MS,
  );
}

/** Returns the largest resident size of this service on any node. */
function residentBytes(program: OwnProgram): number {
  const sizes = processesOf(installation.program(program)).map((pid) => {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    return Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1] ?? 0) * 1_024;
  });
  return Math.max(0, ...sizes);
}

function print(sample: NotifySample): void {
  process.stdout.write(`${JSON.stringify(sample)}\n`);
}
