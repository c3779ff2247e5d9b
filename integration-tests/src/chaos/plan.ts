/**
 * Generates the faults of a chaos run. Pure: the same seed gives the same plan.
 *
 * All faults are temporary, and at most two overlap. Normally, active and recent faults together
 * endanger only a minority of the nodes. The exception is an occasional fault that leaves no
 * majority, which starts only after the cluster has recovered from all other faults.
 */
import type { ProgramName } from "../testbed/machine.ts";
import { SeededRandom } from "./seeded-random.ts";
import {
  AGENT_TASKS,
  type Fault,
  type PlannedFault,
  SWITCH_FAULTS,
  touchedNodes,
} from "./fault.ts";

export interface PlanOptions {
  readonly seed: number;
  /** The total time during which faults are injected. */
  readonly ms: number;
  readonly nodes: readonly string[];
  /** The processes that run on each node. */
  readonly programs: readonly ProgramName[];
}

/**
 * A period with faults. After each round, the cluster is given time to recover and is then checked.
 */
export interface Round {
  readonly ms: number;
  /** Sorted by start time. */
  readonly faults: readonly PlannedFault[];
}

const ROUND_MS_MAX = 5 * 60_000;
const FAULTS_MAX = 2;
const PAUSE_MS = { least: 500, most: 4_000 };
/** The time for a fenced node to be powered on, boot and rejoin. */
const RECOVERY_MS = 15_000;
/**
 * A fault that lasts at most `ms` does not get a node fenced, so the cluster needs only
 * `recoveryMs` to recover.
 */
const BRIEF = { ms: 500, recoveryMs: 5_000 };
/**
 * Only one in this many faults leaves the cluster without a majority. Such faults are kept rare,
 * because no other fault may run at the same time.
 */
const TOTAL_EVERY = 50;
/**
 * The maximum number of random draws to find a fault that is compatible with the faults already
 * planned.
 */
const DRAWS_MAX = 20;

export function planRounds({ seed, ms, nodes, programs }: PlanOptions): Round[] {
  const random = new SeededRandom(seed);
  const count = Math.ceil(ms / ROUND_MS_MAX);
  const roundMs = Math.floor(ms / count);
  return Array.from({ length: count }, () => ({
    ms: roundMs,
    faults: planFaults({ random, ms: roundMs, nodes, programs }),
  }));
}

function planFaults(
  options: Pick<PlanOptions, "ms" | "nodes" | "programs"> & { readonly random: SeededRandom },
): PlannedFault[] {
  const { random, ms, nodes } = options;
  const planned: PlannedFault[] = [];
  for (let atMs = random.between(PAUSE_MS); atMs < ms; atMs += random.between(PAUSE_MS)) {
    const isTotal = random.below(TOTAL_EVERY) === 0;
    if (isTotal) atMs = Math.max(atMs, ...planned.map(recoveredMs));
    const draw = random.pick(isTotal ? TOTAL : PARTIAL);
    for (let tried = 0; tried < DRAWS_MAX; tried++) {
      const next = { atMs, ...draw(random, options) };
      if (atMs + next.forMs > ms || !isTolerable(nodes, planned, next)) continue;
      planned.push(next);
      break;
    }
  }
  return planned;
}

/** True if the cluster can tolerate `next` in addition to the faults already planned. */
function isTolerable(
  nodes: readonly string[],
  planned: readonly PlannedFault[],
  next: PlannedFault,
): boolean {
  const active = planned
    .filter(({ atMs, forMs }) => atMs + forMs > next.atMs)
    .map(({ fault }) => fault.kind);
  if (active.length >= FAULTS_MAX || active.includes(next.fault.kind)) return false;
  const recent = planned.filter((one) => recoveredMs(one) > next.atMs);
  const before = new Set(recent.flatMap(({ fault }) => endangeredNodes(nodes, fault)));
  const own = endangeredNodes(nodes, next.fault);
  if (own.some((node) => before.has(node))) return false;
  return own.length === nodes.length || 2 * (before.size + own.length) < nodes.length;
}

function recoveredMs({ atMs, forMs, fault }: PlannedFault): number {
  const isBrief = forMs <= BRIEF.ms && fault.kind !== "power-off";
  return atMs + forMs + (isBrief ? BRIEF.recoveryMs : RECOVERY_MS);
}

/** Returns the nodes that the fault may impair or get fenced. */
function endangeredNodes(nodes: readonly string[], fault: Fault): readonly string[] {
  if (fault.kind !== "partition") return touchedNodes(fault);
  const majority = fault.parts.find((part) => 2 * part.length > nodes.length) ?? [];
  return nodes.filter((node) => !majority.includes(node));
}

type DrawnFault = Omit<PlannedFault, "atMs">;
type Draw = (random: SeededRandom, options: Pick<PlanOptions, "nodes" | "programs">) => DrawnFault;

/** Faults that may get a node fenced. */
const GRAVE: readonly Draw[] = [
  (random, { nodes, programs }) => ({
    // Half of the killed processes restart at once, as under systemd
    forMs: random.below(2) === 0 ? 100 : random.between({ least: 200, most: 5_000 }),
    fault: { kind: "kill", node: random.pick(nodes), program: random.pick(programs) },
  }),
  (random, { nodes, programs }) => ({
    forMs: random.between({ least: 200, most: 8_000 }),
    fault: { kind: "hang", node: random.pick(nodes), program: random.pick(programs) },
  }),
  (random, { nodes }) => ({
    forMs: random.between({ least: 200, most: 6_000 }),
    fault: { kind: "freeze", node: random.pick(nodes) },
  }),
  (random, { nodes }) => ({
    forMs: random.between({ least: 300, most: 12_000 }),
    fault: {
      kind: "partition",
      parts: cut(random, nodes, random.between({ least: 1, most: minorityOf(nodes) })),
    },
  }),
  (random, { nodes }) => ({
    forMs: random.between({ least: 500, most: 12_000 }),
    fault: {
      kind: "packet-loss",
      node: random.pick(nodes),
      percent: random.pick([10, 20, 30, 50, 100]),
    },
  }),
  (random, { nodes }) => ({
    forMs: random.between({ least: 1_000, most: 10_000 }),
    fault: {
      kind: "power-off",
      nodes: random
        .shuffle(nodes)
        .slice(0, random.pick([1, 1, 2]))
        .toSorted(),
    },
  }),
  (random, { nodes }) => ({
    forMs: random.between({ least: 2_000, most: 15_000 }),
    fault: { kind: "full-disk", node: random.pick(nodes) },
  }),
  (random, { nodes }) => ({
    forMs: random.between({ least: 3_000, most: 12_000 }),
    fault: {
      kind: "agents",
      node: random.pick(nodes),
      task: random.pick(AGENT_TASKS),
      how: random.pick(["hang", "fail"]),
    },
  }),
];

/**
 * Faults that must not get any node fenced. These faults may overlap any other fault, so the
 * planner never discards them. To keep them from dominating the plan, they are drawn less often.
 */
const SLIGHT: readonly Draw[] = [
  (random, { nodes }) => {
    const [from = "", to = ""] = random.shuffle(nodes);
    return {
      forMs: random.between({ least: 1_000, most: 15_000 }),
      fault: { kind: "one-way", from, to },
    };
  },
  (random) => ({
    forMs: random.between({ least: 2_000, most: 10_000 }),
    fault: { kind: "busy", programs: random.between({ least: 1, most: 8 }) },
  }),
  (random) => ({
    forMs: random.between({ least: 2_000, most: 12_000 }),
    fault: { kind: "power-switch", how: random.pick(SWITCH_FAULTS) },
  }),
];

/** Faults that leave the cluster without a majority. */
const TOTAL: readonly Draw[] = [
  (random, { nodes }) => ({
    forMs: random.between({ least: 300, most: 12_000 }),
    fault: {
      kind: "partition",
      parts: cut(random, nodes, minorityOf(nodes), 2 * minorityOf(nodes)),
    },
  }),
  (random, { nodes }) => ({
    forMs: random.between({ least: 300, most: 10_000 }),
    fault: { kind: "power-off", nodes },
  }),
];

const PARTIAL = [...GRAVE, ...GRAVE, ...SLIGHT];

/** Returns the size of the largest minority. */
function minorityOf(nodes: readonly string[]): number {
  return Math.floor((nodes.length - 1) / 2);
}

/** Shuffles the nodes and splits them into parts at the given positions. */
function cut(
  random: SeededRandom,
  nodes: readonly string[],
  ...places: readonly number[]
): readonly (readonly string[])[] {
  const mixed = random.shuffle(nodes);
  const ends = [...places, nodes.length];
  return ends.map((end, index) => mixed.slice(ends[index - 1] ?? 0, end).toSorted());
}
