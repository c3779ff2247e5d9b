/**
 * One chaos run: five nodes, random faults, writing clients and an observer. main.ts starts this
 * program in its own namespaces. Exits with 1 if an invariant was violated.
 */
import { writeFileSync } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { Prng } from "@quorate/core";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { type FaultKind, describeFault } from "./fault.ts";
import { addLockResources } from "./double-start-detector.ts";
import { startObserver } from "./observer.ts";
import { type ChaosOptions, NODES, PROGRAMS } from "./options.ts";
import { type FaultInjector, createFaultInjector } from "./fault-injector.ts";
import { type Round, planRounds } from "./plan.ts";
import { waitUntilSettled } from "./wait-until-settled.ts";
import { type ChaosResult, type Violation, fit, renderResult, seconds, wrap } from "./result.ts";
import { startSupervisor } from "./supervisor.ts";
import { startWriters } from "./cib-writers.ts";

const GROUPS = 2;
const LOCKS = 5;
const DATA_DISK_MB = 256;
const COLUMNS = 80;

const options = JSON.parse(process.argv[2] ?? "") as ChaosOptions;
const startedMs = performance.now();
const stalls = monitorEventLoopDelay();
stalls.enable();
const programs = PROGRAMS[options.layout];
const violations: Violation[] = [];
const violate = (violation: Violation): void => {
  violations.push(violation);
  say(`WRONG: ${violation.kind}:`);
  process.stdout.write(`${wrap(violation.text, COLUMNS)}\n`);
};

raisePriority();
say(`seed ${options.seed}; seconds since ${new Date().toISOString()}`);
const cluster = await startTestCluster({
  nodes: NODES.length,
  groups: GROUPS,
  programs: options.layout,
  logLevel: options.logLevel,
  dataDiskMb: DATA_DISK_MB,
});
let result: ChaosResult;
try {
  result = await runWithFaults();
} finally {
  await cluster.close();
}
process.stdout.write(`\n${renderResult(result)}\n`);
if (options.json !== null) writeFileSync(options.json, `${JSON.stringify(result, null, 2)}\n`);
process.exit(violations.length === 0 ? 0 : 1);

async function runWithFaults(): Promise<ChaosResult> {
  const { seed, minutes } = options;
  const locks = await addLockResources(cluster.layout, cluster.client("node1"), LOCKS);
  const early = await waitUntilSettled(cluster, locks, null, () => {});
  if (early.length > 0) throw new Error(`the cluster did not start: ${early[0]!.text}`);
  const supervisor = startSupervisor({
    cluster,
    programs,
    onEnded(node, program) {
      const text = `${program} of ${node}`;
      if (observer.wasHealthy(node, Date.now())) violate({ kind: "program ended by itself", text });
      else say(`${text} exited; restarting it`);
    },
    onPowerOn: (node) => say(`${node}: switched on`),
  });
  const injector = createFaultInjector({
    cluster,
    programs,
    locks,
    supervisor,
    onBegin: () => observer.noteFault(),
  });
  const observer = startObserver({
    cluster,
    locks,
    faults: () => injector.active(),
    onFencing: ({ node, reason }) => say(`${node} is fenced: ${reason}`),
    onReturn: (resource, ms) => say(`${resource} runs again after ${seconds(ms)} s`),
    onViolation: violate,
  });
  const writers = startWriters(cluster, new Prng(seed));
  const faults: FaultKind[] = [];
  let restMs = 0;
  for (const round of planRounds({ seed, ms: minutes * 60_000, nodes: NODES, programs })) {
    writers.resume();
    await perform(round, injector);
    faults.push(...round.faults.map(({ fault }) => fault.kind));
    const healedMs = performance.now();
    await writers.pause();
    const wrong = await waitUntilSettled(cluster, locks, writers, (text) =>
      say(`not yet: ${text}`),
    );
    const roundRestMs = performance.now() - healedMs;
    restMs = Math.max(restMs, roundRestMs);
    wrong.forEach(violate);
    if (wrong.length > 0) break;
    say(`everything runs, and every write is there, ${seconds(roundRestMs)} s after the faults`);
    await writers.clear();
  }
  await Promise.all([observer.stop(), supervisor.stop()]);
  return {
    seed,
    minutes,
    faults,
    fencings: observer.fencings(),
    withoutDc: observer.longestWithoutDc(),
    outage: observer.longestOutage(),
    restMs,
    writes: writers.counts(),
    stallMs: stalls.max / 1e6,
    violations,
  };
}

/** Resolves when the round is over and all its faults have ended. */
async function perform({ ms, faults }: Round, injector: FaultInjector): Promise<void> {
  const happen = faults.map(async ({ atMs, forMs, fault }) => {
    await sleep(atMs);
    say(`${describeFault(fault)}, for ${seconds(forMs)} s`);
    await injector.begin(fault);
    await sleep(forMs);
    await injector.end(fault);
  });
  await Promise.all([sleep(ms), ...happen]);
}

/**
 * Raises the CPU priority of this process's session, because this process emulates hardware (the
 * power switch and the cables), and real hardware never waits for a CPU. Child processes run in
 * other sessions and are not affected.
 */
function raisePriority(): void {
  try {
    writeFileSync("/proc/self/autogroup", "-15");
  } catch {
    // the kernel has no autogroup support
  }
}

/** Prints a line of at most 80 columns, prefixed with the elapsed time. */
function say(text: string): void {
  const time = seconds(performance.now() - startedMs).padStart(7);
  process.stdout.write(`${fit(`${time} ${text}`, COLUMNS)}\n`);
}
