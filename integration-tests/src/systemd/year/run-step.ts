/**
 * Runs one step of the simulated year, waits for the cluster to settle, and reports any violations.
 */
import { monitorEventLoopDelay } from "node:perf_hooks";
import { Prng, reasonOf } from "@quorate/core";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import type { Gap } from "../machines/polling-client.ts";
import { ACTIONS } from "./actions.ts";
import { DISTURBANCES, type DisturbanceContext, type Impact } from "./disturbances.ts";
import { type Step, type StepKind, type Target, isDisturbance } from "./plan.ts";

/** A client outage of this length is noticeable. */
const NOTICED_MS = 1_000;
/**
 * After an outage the client needs this long to time out, resolve the address and send a new
 * request.
 */
const RECONNECT_MS = 3_000;
/**
 * The allowed impact of an administrative action: the action itself causes no outage, but the
 * resource group may restart or move.
 */
const ADMINISTRATION: Impact = { outageMs: 0, mayRestart: true, harm: [] };

export interface Year {
  readonly cluster: ObservedCluster;
  /** For each machine, the oldest backup that was taken from its current disk. */
  readonly backups: Map<string, string>;
  /** The longest client outage that a restart of the group may cause. */
  readonly gapMsMax: number;
}

export interface Outcome {
  readonly node: string;
  readonly tookMs: number;
  /** The client's longest outage during the step. */
  readonly gapMs: number;
  /** The cluster's events during the client's longest outage. Empty if that outage was short. */
  readonly reasons: readonly string[];
  readonly faults: readonly string[];
  /** False if the cluster did not recover, so that no further step can run. */
  readonly isWhole: boolean;
}

export async function perform(year: Year, { kind, target, seed }: Step): Promise<Outcome> {
  const { cluster, backups, gapMsMax } = year;
  const { machine, other, isServing } = await choose(cluster, target);
  const backup = backups.get(machine.name) ?? (await machine.saveDataDir());
  backups.set(machine.name, backup);
  const [fencings, problems] = [cluster.fencings().length, cluster.events.problems().length];
  const startedMs = performance.now();
  cluster.pollingClient.forget();
  const stalls = monitorEventLoopDelay({ resolution: 100 });
  stalls.enable();
  let impact = ADMINISTRATION;
  let settleError: string | null = null;
  try {
    impact = await act(kind, { cluster, machine, other, isServing, backup, prng: new Prng(seed) });
    await cluster.settled();
  } catch (error) {
    settleError = reasonOf(error);
  }
  stalls.disable();
  const fenced = cluster.fencings().slice(fencings);
  const allowedAt = fenced.findIndex((line) => line.includes(` ${impact.mayFence}, by `));
  const allowedMs = impact.outageMs + (impact.mayRestart ? gapMsMax : RECONNECT_MS);
  if (kind === "new disk") backups.delete(machine.name);
  const gap = cluster.pollingClient.longest();
  const gapMs = gap?.ms ?? 0;
  return {
    node: machine.name,
    tookMs: performance.now() - startedMs,
    gapMs,
    reasons: gap === null || gapMs < NOTICED_MS ? [] : reasonsOf(cluster, gap),
    faults: [
      ...fenced
        .filter((_, at) => at !== allowedAt)
        .map((line) => `switched off while it ran: ${line}`),
      ...cluster.events.problems().slice(problems),
      ...impact.harm,
      ...(gapMs > allowedMs ? [gapText(gapMs, stalls.max / 1e6)] : []),
      ...(settleError === null ? [] : [settleError]),
    ],
    isWhole: settleError === null,
  };
}

async function act(kind: StepKind, context: DisturbanceContext): Promise<Impact> {
  if (isDisturbance(kind)) return DISTURBANCES[kind](context);
  await ACTIONS[kind](context);
  return ADMINISTRATION;
}

/** The client runs in this process, so it also gets no answer while the process is starved. */
function gapText(gapMs: number, stallMs: number): string {
  const text = `no answer for the client for ${Math.round(gapMs / 1000)} s`;
  if (stallMs < NOTICED_MS) return text;
  return `${text}; the test process itself stalled for ${(stallMs / 1000).toFixed(1)} s`;
}

function reasonsOf({ events }: ObservedCluster, { fromMs, ms }: Gap): readonly string[] {
  return events
    .find({})
    .filter(({ atMs }) => atMs > fromMs - NOTICED_MS && atMs < fromMs + ms)
    .map(({ atMs, message }) => `${((atMs - fromMs) / 1000).toFixed(1).padStart(4)} ${message}`);
}

async function choose(
  cluster: ObservedCluster,
  target: Target,
): Promise<{ machine: SystemdMachine; other: SystemdMachine; isServing: boolean }> {
  const { resources } = await cluster.status();
  const serving = resources.find(({ id }) => id === "web")?.children[0]?.nodes[0];
  const others = [...cluster.machines.values()].filter(({ name }) => name !== serving);
  const [first, last] = [others[0]!, others.at(-1)!];
  if (target === "server" && serving !== undefined) {
    return { machine: cluster.machine(serving), other: first, isServing: true };
  }
  const machine = target === "last" ? last : first;
  const other = [...others, ...cluster.machines.values()].find((one) => one !== machine)!;
  return { machine, other, isServing: false };
}
