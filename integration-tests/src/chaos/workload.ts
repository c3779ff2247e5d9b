/** The workload of `npm run chaos`: five nodes, random faults, writing clients and an observer. */
import { writeFileSync } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { Prng } from "@quorate/core";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { type Run, type StartedWorkload, type Workload, setting } from "../workloads/runner.ts";
import { injectSchedule, seconds } from "../workloads/schedule.ts";
import { type FaultKind, describeFault } from "./fault.ts";
import { addLockResources } from "./double-start-detector.ts";
import { startObserver } from "./observer.ts";
import { NODES, PROGRAMS } from "./nodes.ts";
import { createFaultInjector } from "./fault-injector.ts";
import { type Round, planRounds } from "./plan.ts";
import { waitUntilSettled } from "./wait-until-settled.ts";
import { type ChaosResult, type Violation, renderResult } from "./result.ts";
import { startSupervisor } from "./supervisor.ts";
import { startWriters } from "./cib-writers.ts";

const GROUPS = 2;
const LOCKS = 5;
const DATA_DISK_MB = 256;

const seed = setting("CHAOS_SEED", 1);
const minutes = setting("CHAOS_MINUTES", 0);
const layout = process.env["QUORATE_CHAOS_PROGRAMS"] === "node" ? "node" : "services";
const programs = PROGRAMS[layout];

export const CHAOS: Workload<Round> = {
  name: "chaos",
  command: `npm run chaos -- --seed ${seed} --minutes ${minutes} --programs ${layout}`,
  steps: minutes > 0 ? planRounds({ seed, ms: minutes * 60_000, nodes: NODES, programs }) : [],
  start,
};

async function start({ say, defer, ...run }: Run): Promise<StartedWorkload<Round>> {
  const stalls = monitorEventLoopDelay();
  stalls.enable();
  const violations: Violation[] = [];
  const violate = (violation: Violation): void => {
    violations.push(violation);
    run.violate(`${violation.kind}: ${violation.text}`);
  };
  raisePriority();
  const cluster = await startTestCluster({
    nodes: NODES.length,
    groups: GROUPS,
    programs: layout,
    logLevel: process.env["QUORATE_CHAOS_LOG_LEVEL"] ?? "info",
    dataDiskMb: DATA_DISK_MB,
  });
  defer(() => cluster.close());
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
  const perform = async (round: Round): Promise<boolean> => {
    writers.resume();
    const injected = injectSchedule(round.faults, async (fault, duration) => {
      say(`${describeFault(fault)}, for ${duration}`);
      await injector.begin(fault);
      return () => injector.end(fault);
    });
    await Promise.all([sleep(round.ms), injected]);
    faults.push(...round.faults.map(({ fault }) => fault.kind));
    const healedMs = performance.now();
    await writers.pause();
    const wrong = await waitUntilSettled(cluster, locks, writers, (text) =>
      say(`not yet: ${text}`),
    );
    const roundRestMs = performance.now() - healedMs;
    restMs = Math.max(restMs, roundRestMs);
    wrong.forEach(violate);
    if (wrong.length > 0) return false;
    say(`everything runs, and every write is there, ${seconds(roundRestMs)} s after the faults`);
    await writers.clear();
    return true;
  };
  const finish = async (): Promise<void> => {
    await Promise.all([observer.stop(), supervisor.stop()]);
    const result: ChaosResult = {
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
    process.stdout.write(`\n${renderResult(result)}\n`);
    const json = process.env["QUORATE_CHAOS_JSON"];
    if (json) writeFileSync(json, `${JSON.stringify(result, null, 2)}\n`);
  };
  return { perform, finish };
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
