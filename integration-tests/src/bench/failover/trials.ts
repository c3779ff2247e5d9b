/** Runs the failover and pause trials, with the same procedure for both cluster managers. */
import { setTimeout as sleep } from "node:timers/promises";
import { reasonOf } from "@quorate/core";
import { until } from "../../testbed/until.ts";
import { type Namespaces, freeze, thaw } from "./freeze-machine.ts";
import { searchPauseLimit } from "./pause-search.ts";
import {
  DEVICE_DELAY_MS,
  type Phases,
  type Plan,
  type Scenario,
  print,
  scenarioTitle,
} from "./samples.ts";

/** The timeout and poll interval for waiting on either cluster manager. */
export const WAIT = { timeoutMs: 120_000, pollMs: 100 };
/**
 * How long to keep watching after a paused node resumes. A cluster may decide to fence the node
 * just before the pause ends, and carry out the fencing a little later.
 */
const AFTER_PAUSE_MS = 3_000;

export interface Placement {
  readonly dc: string;
  /** The node that runs each group. */
  readonly nodes: readonly string[];
}

/** Wall-clock times of the steps that have happened so far. */
export type Steps = { readonly [Step in keyof Phases]: number | null };

export interface ClusterUnderTest {
  /** How long the cluster takes to become idle after a recovery. */
  readonly restMs: number;
  /** Waits until every node that has power is online and every group runs. */
  settle(): Promise<Placement>;
  /** Call before injecting the fault. Returns a function that reads the failover's progress. */
  watch(victim: string, groups: readonly number[]): () => Steps;
  /** Cuts the power at the power switch. */
  powerOff(node: string): Promise<void>;
  powerOn(node: string): Promise<void>;
  /** The power status that the switch reports to a fence agent. */
  hasPower(node: string): Promise<boolean>;
  setDeviceDelay(delayMs: number): Promise<void>;
  namespaces(node: string): Promise<Namespaces>;
}

/**
 * Runs the plan's trials. A failed trial is reported as a sample, and the next trial runs if the
 * cluster recovers.
 */
export async function runTrials(cluster: ClusterUnderTest, plan: Plan): Promise<void> {
  const { toleranceMs, searchSteps } = plan;
  let round = 0;
  for (const scenario of plan.failovers) {
    await reportErrors(scenarioTitle(scenario), async () => {
      const phases = await failOver(cluster, { scenario, round: round++, toleranceMs });
      print({ kind: "failover", ...scenario, ...phases });
    });
  }
  if (searchSteps === null) return;
  await reportErrors("pause", async () => {
    await searchPauseLimit({ toleranceMs, steps: searchSteps }, async (pauseMs) => {
      const survived = await survivesPause(cluster, { pauseMs, round: round++ });
      print({ kind: "pause", pauseMs, survived });
      return survived;
    });
  });

  async function reportErrors(title: string, trial: () => Promise<void>): Promise<void> {
    try {
      await trial();
    } catch (error) {
      print({ kind: "error", message: `${title}: ${reasonOf(error)}` });
      await cluster.settle(); // ends the run if the cluster is broken
    }
  }
}

async function failOver(
  cluster: ClusterUnderTest,
  { scenario, round, toleranceMs }: { scenario: Scenario; round: number; toleranceMs: number },
): Promise<Phases> {
  const { victim, groups } = await chooseVictim(cluster, scenario.victim, round);
  const namespaces = await cluster.namespaces(victim);
  await cluster.setDeviceDelay(0);
  const steps = cluster.watch(victim, groups);
  const isFrozen = scenario.fault === "frozen";
  try {
    const faultMs = isFrozen ? freeze(namespaces) : Date.now();
    if (!isFrozen) await cluster.powerOff(victim);
    const hasPower = await cluster.hasPower(victim);
    if (hasPower !== isFrozen)
      throw new Error(`the power switch reports ${victim} as ${hasPower ? "on" : "off"}`);
    await cluster.setDeviceDelay(DEVICE_DELAY_MS[scenario.device]);
    const what = `the resources of ${victim} to start elsewhere`;
    const wait = { ...WAIT, timeoutMs: toleranceMs + WAIT.timeoutMs };
    const lastMs = await until(what, () => steps().lastMs, wait);
    const at = steps();
    const since = (atMs: number | null): number | null =>
      atMs === null ? null : Math.round(atMs - faultMs);
    return {
      noticedMs: since(at.noticedMs),
      orderedMs: since(at.orderedMs),
      confirmedMs: since(at.confirmedMs),
      addressMs: since(at.addressMs),
      filesystemMs: since(at.filesystemMs),
      lastMs: Math.round(lastMs - faultMs),
    };
  } finally {
    await cluster.setDeviceDelay(0);
    await powerCycle(cluster, victim);
  }
}

async function survivesPause(
  cluster: ClusterUnderTest,
  { pauseMs, round }: { pauseMs: number; round: number },
): Promise<boolean> {
  const { victim, groups } = await chooseVictim(cluster, "non-dc", round);
  const namespaces = await cluster.namespaces(victim);
  const steps = cluster.watch(victim, groups);
  const frozenMs = freeze(namespaces);
  await sleep(frozenMs + pauseMs - Date.now());
  if (await cluster.hasPower(victim)) {
    thaw(namespaces);
    await sleep(AFTER_PAUSE_MS);
  }
  const isSpared = async (): Promise<boolean> =>
    steps().orderedMs === null && (await cluster.hasPower(victim));
  if (await isSpared()) await cluster.settle();
  if ((await isSpared()) && steps().lastMs === null) return true;
  await until(`the resources of ${victim} to start again`, () => steps().lastMs, WAIT);
  await powerCycle(cluster, victim);
  return false;
}

/** Waits until the cluster is idle, and returns the node to fail. That node runs resources. */
async function chooseVictim(
  cluster: ClusterUnderTest,
  role: Scenario["victim"],
  round: number,
): Promise<{ victim: string; groups: readonly number[] }> {
  const before = await cluster.settle();
  if (role === "dc" && !before.nodes.includes(before.dc)) {
    // The DC runs no group, so power-cycle the DC to force the election of a node that does
    await powerCycle(cluster, before.dc);
    await cluster.settle();
  }
  await sleep(cluster.restMs);
  const { dc, nodes } = await cluster.settle();
  const candidates = nodes.filter((node) => (node === dc) === (role === "dc"));
  const victim = candidates[round % candidates.length];
  if (victim === undefined) throw new Error(`no ${role} node runs a resource`);
  return { victim, groups: [...nodes.keys()].filter((group) => nodes[group] === victim) };
}

async function powerCycle(cluster: ClusterUnderTest, node: string): Promise<void> {
  await cluster.powerOff(node);
  try {
    await cluster.settle();
  } finally {
    await cluster.powerOn(node);
  }
}

/**
 * Returns the time at which the last of the groups started its address, file system or daemon, as
 * selected by `member`. Returns null if some group has not started that resource yet.
 */
export function lastStart(
  groups: readonly number[],
  member: "address" | "fs" | "daemon",
  startOf: (resource: string) => number | null,
): number | null {
  const times = groups.map((group) => startOf(`server${group}_${member}`));
  return times.every((time) => time !== null) ? Math.max(...times) : null;
}
