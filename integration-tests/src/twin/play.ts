/** Plays scenarios on a cluster, and records what the cluster does. */
import { setTimeout as sleep } from "node:timers/promises";
import { repetitionKey } from "./call-log.ts";
import { type Call, type RecordedStep, isReadOnly } from "./recording.ts";
import type { Act, Node, Scenario, Step } from "./scenario.ts";
import type { Snapshot, TwinCluster } from "./twin-cluster.ts";

/** The cluster has settled if it is idle, and no agent has done anything for this long. */
const QUIET_MS = 600;
/** A resource that is not monitored within this time is not monitored at all. */
const MONITOR_MS = 2_500;
const STEP_MS_MAX = 75_000;
const POLL_MS = 100;
const STATE_POLL_MS = 700;
const BATCH_SIZE = 14;
const ANY_PREFIX = /\bt\d+-/;

/** One scenario while it is played. Its steps have the prefix in place of `@`. */
interface Player {
  readonly prefix: string;
  readonly steps: readonly Step[];
  readonly recorded: RecordedStep[];
}

let runs = 0;

/** Groups the scenarios that can share the cluster, and keeps all others alone. */
export function batchesOf(scenarios: readonly Scenario[]): readonly (readonly Scenario[])[] {
  const locals = scenarios.filter(({ isLocal }) => isLocal === true);
  const shared = Array.from({ length: Math.ceil(locals.length / BATCH_SIZE) }, (_, at) =>
    locals.slice(at * BATCH_SIZE, (at + 1) * BATCH_SIZE),
  );
  return [...shared, ...scenarios.filter((one) => !locals.includes(one)).map((one) => [one])];
}

/** Plays the first steps of all scenarios together, then the second steps, and so on. */
export async function play(
  cluster: TwinCluster,
  batch: readonly Scenario[],
): Promise<readonly (readonly RecordedStep[])[]> {
  const { observer = "node2", isLocal = false } = batch[0]!;
  const players = batch.map((scenario): Player => {
    const prefix = `t${++runs}-`;
    const steps = JSON.parse(JSON.stringify(scenario.steps).replaceAll("@", prefix)) as Step[];
    return { prefix, steps, recorded: [] };
  });
  let beganAtMs = Date.now();
  for (let index = 0; players.some(({ steps }) => index < steps.length); index++) {
    const active = players.filter(({ steps }) => index < steps.length);
    const steps = active.map((player) => player.steps[index]!);
    const exits = await performSteps(cluster, { steps, observer, isLocal });
    const actedAtMs = Date.now();
    const lines = await settle(cluster, { steps, observer, actedAtMs });
    const calls = cluster.log.since(beganAtMs);
    beganAtMs = (calls.at(-1)?.beginMs ?? beganAtMs) + 0.001;
    for (const [at, { prefix, recorded }] of active.entries()) {
      const isOwn = (text: string): boolean =>
        text.includes(prefix) || (!isLocal && !ANY_PREFIX.test(text));
      const step: RecordedStep = {
        exits: exits[at]!,
        calls: withoutRepetitions(calls)
          .filter((call) => isOwn(JSON.stringify(call)))
          .map((call) => relativeTo(actedAtMs, call)),
        state: lines.filter(isOwn),
      };
      recorded.push(JSON.parse(JSON.stringify(step).replaceAll(prefix, "")) as RecordedStep);
    }
  }
  return players.map(({ recorded }) => recorded);
}

interface Round {
  readonly steps: readonly Step[];
  readonly observer: Node;
}

/** Returns the exit codes of each step. Local scenarios change the configuration at once, last. */
async function performSteps(
  cluster: TwinCluster,
  { steps, observer, isLocal }: Round & { readonly isLocal: boolean },
): Promise<readonly number[][]> {
  const beganAtMs = Date.now();
  const perform = async (act: Act): Promise<number | null> => {
    if (act.kind !== "await") return cluster.perform(act, observer);
    const isAwaited = ({ subject, action }: Call): boolean =>
      subject === act.subject && action === act.action;
    await waitFor(() => cluster.log.since(beganAtMs).some(isAwaited), beganAtMs + STEP_MS_MAX);
    return null;
  };
  const exits = steps.map((): number[] => []);
  const postponed: { readonly at: number; readonly text: string }[] = [];
  for (const [at, { acts }] of steps.entries()) {
    for (const act of acts) {
      if (isLocal && act.kind === "configure") postponed.push({ at, text: act.text });
      else exits[at]!.push(...[await perform(act)].filter((exit) => exit !== null));
    }
  }
  if (postponed.length === 0) return exits;
  const text = postponed.map((one) => one.text).join("\n");
  const exit = await perform({ kind: "configure", text });
  for (const { at } of postponed) exits[at]!.push(exit!);
  return exits;
}

/** Waits until the cluster has done all that the steps cause, and returns its state. */
async function settle(
  cluster: TwinCluster,
  { steps, observer, actedAtMs }: Round & { readonly actedAtMs: number },
): Promise<readonly string[]> {
  const { log } = cluster;
  const limitAtMs = actedAtMs + STEP_MS_MAX;
  const isMonitored = ({ monitored }: Step): boolean =>
    monitored === undefined ||
    log
      .since(actedAtMs)
      .some(
        ({ subject, node }) => subject === monitored.subject && node === (monitored.node ?? node),
      );
  await waitFor(() => steps.every(isMonitored), actedAtMs + MONITOR_MS);
  await waitFor(() => false, actedAtMs + Math.max(...steps.map(({ waitMs = 0 }) => waitMs)));
  // After a recurring monitor has returned, Pacemaker needs a moment to begin a transition
  let busyAtMs = Date.now() - QUIET_MS / 2;
  let wasReached = steps.every(({ until }) => !until);
  for (;;) {
    await waitFor(() => Date.now() - Math.max(busyAtMs, log.activeAtMs) >= QUIET_MS, limitAtMs);
    const activeAtMs = log.activeAtMs;
    const snapshot = await cluster.snapshot(observer);
    const isSettled =
      wasReached &&
      (steps.some((step) => step.isStuck) || (await isIdle(cluster, observer, snapshot)));
    if (isSettled && log.activeAtMs === activeAtMs) return snapshot.lines;
    if (Date.now() > limitAtMs) return [...snapshot.lines, "the cluster did not settle"];
    wasReached ||= steps.every((step) => isReached(step, snapshot));
    busyAtMs = Date.now() + (wasReached ? -QUIET_MS / 2 : STATE_POLL_MS - QUIET_MS);
  }
}

function isReached({ until = "" }: Step, { lines }: Snapshot): boolean {
  const pattern = new RegExp(until);
  return lines.some((line) => pattern.test(line.replace(ANY_PREFIX, "")));
}

async function isIdle(cluster: TwinCluster, observer: Node, snapshot: Snapshot): Promise<boolean> {
  if (snapshot.cib === null || snapshot.lines.some((line) => / pending\b/.test(line))) return false;
  return cluster.isIdle(observer, snapshot.cib);
}

async function waitFor(condition: () => boolean, limitAtMs: number): Promise<void> {
  while (!condition() && Date.now() < limitAtMs) await sleep(POLL_MS);
}

function withoutRepetitions(calls: readonly Call[]): readonly Call[] {
  const seen = new Set<string>();
  return calls.filter((call) => {
    if (!isReadOnly(call)) return true;
    const key = `${repetitionKey(call)} ${call.exit} ${JSON.stringify(call.variables)}`;
    return !seen.has(key) && seen.add(key).size > 0;
  });
}

function relativeTo(originMs: number, call: Call): Call {
  const relative = (ms: number): number => Math.round(ms - originMs);
  const { beginMs, endMs } = call;
  return { ...call, beginMs: relative(beginMs), endMs: endMs === null ? null : relative(endMs) };
}
