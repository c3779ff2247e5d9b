/**
 * Asks a settled cluster about a loss, inflicts that loss, and compares. A cluster has recovered
 * once it has a DC, has fenced every lost worker, and runs every service.
 */
import { assert, reasonOf } from "@quorate/core";
import { twoNodeGaps } from "@quorate/health";
import {
  type Engine,
  type LossReadiness,
  evaluateLoss,
  nodeRaceDelays,
  schedulerInput,
} from "@quorate/policy-engine";
import { dcOf } from "../matrix/matrix-cluster.ts";
import { drawLayout } from "./draw-layout.ts";
import { LayoutWorld } from "./layout-world.ts";
import { type Casualties, type Layout, casualtiesOf, namesOf } from "./layout.ts";

export interface LayoutResult {
  readonly layout: Layout;
  /** Null if the simulation broke off. */
  readonly prediction: LossReadiness | null;
  /** Null if the cluster did not recover. */
  readonly outageMs: number | null;
  readonly violation: string | null;
  readonly notes: readonly string[];
}

interface Observation {
  /** The last time after the loss at which a service was down, or 0. */
  readonly downUntilMs: number;
  readonly isRecovered: boolean;
  readonly wasEverRecovered: boolean;
  readonly ranTwice: boolean;
}

/** Deliberately wrong predictions, which the trial must catch. */
export const SABOTAGES: Readonly<Record<string, (one: LossReadiness) => LossReadiness>> = {
  "ignores-votes": ignoring("quorum"),
  "ignores-fencing": ignoring("fencing"),
  "ignores-capacity": ignoring("placement"),
  "ignores-storage": ignoring("storage"),
  "ignores-doubts": (one) => (one.verdict === "unknown" ? { ...one, verdict: "yes" } : one),
  "half-the-time": (one) => ({ ...one, maxMs: one.maxMs && one.maxMs / 2 }),
  "always-fails": (one) => ({ ...one, verdict: "no" }),
};

const TIMERS = { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 };
const POLL_MS = 100;
/** Lets the services start, and the nodes announce their watchdogs and claim their SBD slots. */
const SETTLE_MS = { least: 5_000, more: 4_000 };
/** A failure is watched for longer than the slowest recovery of any layout takes. */
const WATCH_MS = 75_000;
/** A recovery must outlast the leases of the watchdogs. */
const STABLE_MS = 8_000;
/** Until then, a survivor may not have noticed that it has lost its quorum. */
const NOTICE_MS = 5_000;

export function runLayout(seed: number, sabotage?: string): LayoutResult {
  const layout = drawLayout(seed);
  const world = new LayoutWorld(layout);
  world.keepsAllNotes = true;
  for (const node of world.nodes.values()) node.powerOn();
  try {
    world.run(SETTLE_MS.least + world.prng.below(SETTLE_MS.more));
    const answer = ask(world, layout);
    const prediction = sabotage === undefined ? answer : SABOTAGES[sabotage]!(answer);
    const casualties = casualtiesOf(layout);
    world.inflict(casualties);
    const seen = observe(world, layout, casualties);
    const outageMs = seen.isRecovered ? seen.downUntilMs : null;
    return { layout, prediction, outageMs, violation: judge(prediction, seen), notes: world.notes };
  } catch (error) {
    return {
      layout,
      prediction: null,
      outageMs: null,
      violation: reasonOf(error),
      notes: world.notes,
    };
  }
}

function ask(world: LayoutWorld, { lose, watchdog, seed }: Layout): LossReadiness {
  const { names, witnesses } = world;
  const engine = dcEngine(world);
  assert(engine !== null, `layout ${seed} has a DC`);
  const { replica, electorate, twoNodes } = engine;
  const nodes = names.map((name) => ({ name, isWitness: witnesses.includes(name) }));
  const input = {
    cib: schedulerInput(replica),
    nowMs: world.time().wallMs,
    settings: { ...TIMERS, raceDelays: nodeRaceDelays(replica, TIMERS.deadTimeMs) },
    votes: {
      voters: electorate.voters,
      present: electorate.voters,
      witnesses,
      mayContinueAlone: twoNodes?.phase === "ready",
      twoNodeGaps: twoNodeGaps({ ...replica, nodes }) ?? [],
    },
    fences: replica.fences,
    watchdogs: new Map(names.map((name) => [name, watchdog ?? "unknown"] as const)),
  };
  const answer = evaluateLoss(input, lose);
  assert(answer.ok, `layout ${seed} has ${lose.join(", ")}`);
  return answer.value.asked!;
}

function observe(world: LayoutWorld, { services }: Layout, lost: Casualties): Observation {
  const startMs = world.queue.nowMs;
  const targets = lost.nodes.filter((node) => !world.witnesses.includes(node));
  const seen = { downUntilMs: 0, isRecovered: false, wasEverRecovered: false, ranTwice: false };
  let stableMs = 0;
  for (let atMs = POLL_MS; atMs <= WATCH_MS && stableMs < STABLE_MS; atMs += POLL_MS) {
    world.run(startMs + atMs);
    const copies = namesOf(services).map((name) => world.hostsOf(name).length);
    const records = dcEngine(world)?.replica.nodes;
    const areFenced = targets.every((node) => records?.get(node)?.condition === "fenced");
    if (copies.includes(0)) seen.downUntilMs = atMs;
    seen.ranTwice ||= copies.some((count) => count > 1);
    seen.isRecovered = records !== undefined && areFenced && !copies.includes(0);
    seen.wasEverRecovered ||= seen.isRecovered && atMs > NOTICE_MS;
    stableMs = seen.isRecovered ? stableMs + POLL_MS : 0;
  }
  return seen;
}

function judge({ verdict, maxMs }: LossReadiness, seen: Observation): string | null {
  if (seen.ranTwice) return "a service ran twice";
  if (verdict === "unknown") return null;
  if (verdict === "no") return seen.wasEverRecovered ? "it should fail, but recovered" : null;
  if (!seen.isRecovered) return "it should work, but did not recover";
  if (seen.downUntilMs <= (maxMs ?? 0)) return null;
  return `it should take at most ${maxMs ?? 0} ms, but took ${seen.downUntilMs} ms`;
}

function dcEngine(world: LayoutWorld): Engine | null {
  return dcOf(world)?.engine ?? null;
}

function ignoring(kind: string): (one: LossReadiness) => LossReadiness {
  return (one) =>
    one.verdict === "no" && one.obstacles.every((obstacle) => obstacle.kind === kind)
      ? { ...one, verdict: "yes", maxMs: WATCH_MS }
      : one;
}
