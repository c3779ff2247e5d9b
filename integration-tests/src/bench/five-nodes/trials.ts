/** Runs the failover trials, with the same procedure for both cluster managers. */
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../testbed/until.ts";
import { type Phases, print } from "./samples.ts";

/** The timeout and poll interval for waiting on either cluster manager. */
export const WAIT = { timeoutMs: 120_000, pollMs: 100 };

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
  watch(victim: string, groups: readonly number[]): () => Promise<Steps>;
  /** Cuts the power at the power switch. */
  powerOff(node: string): Promise<void>;
  powerOn(node: string): Promise<void>;
}

export async function runTrials(cluster: ClusterUnderTest, failovers: number): Promise<void> {
  for (let round = 0; round < failovers; round++)
    print({ kind: "failover", ...(await failOver(cluster, round)) });
}

async function failOver(cluster: ClusterUnderTest, round: number): Promise<Phases> {
  const { victim, groups } = await chooseVictim(cluster, round);
  const steps = cluster.watch(victim, groups);
  const faultMs = Date.now();
  await cluster.powerOff(victim);
  const what = `the resources of ${victim} to start elsewhere`;
  const lastMs = await until(what, async () => (await steps()).lastMs, WAIT);
  const { noticedMs, confirmedMs } = await steps();
  // The fencing may have switched the node on again
  await cluster.powerOff(victim);
  await cluster.settle();
  await cluster.powerOn(victim);
  const since = (atMs: number | null): number | null =>
    atMs === null ? null : Math.round(atMs - faultMs);
  return {
    noticedMs: since(noticedMs),
    confirmedMs: since(confirmedMs),
    lastMs: Math.round(lastMs - faultMs),
  };
}

/** Waits until the cluster is idle, and returns a node that runs resources and is not the DC. */
async function chooseVictim(
  cluster: ClusterUnderTest,
  round: number,
): Promise<{ victim: string; groups: readonly number[] }> {
  await cluster.settle();
  await sleep(cluster.restMs);
  const { dc, nodes } = await cluster.settle();
  const candidates = nodes.filter((node) => node !== dc);
  const victim = candidates[round % candidates.length];
  if (victim === undefined) throw new Error("only the DC runs resources");
  return { victim, groups: [...nodes.keys()].filter((group) => nodes[group] === victim) };
}

/** Returns the time at which the last of the groups started its daemon, or null if one has not. */
export function lastStart(
  groups: readonly number[],
  startOf: (resource: string) => number | null,
): number | null {
  const times = groups.map((group) => startOf(`server${group}_daemon`));
  return times.every((time) => time !== null) ? Math.max(...times) : null;
}
