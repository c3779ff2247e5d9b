/**
 * Draws the faults of a chaos run from a seed. Pure: the same seed gives the same plan.
 *
 * At most two faults at a time, each of which passes. Together with those that have just passed
 * they endanger only so many nodes that the others are a majority. Now and then a fault takes
 * everybody's majority away; it waits until nothing else is wrong.
 */
import type { ProgramName } from "../testbed/machine.ts";
import { Chance } from "./chance.ts";
import {
  AGENT_TASKS,
  type Fault,
  type PlannedFault,
  SWITCH_FAULTS,
  touchedNodes,
} from "./fault.ts";

export interface PlanOptions {
  readonly seed: number;
  /** For how long there are faults, in all. */
  readonly ms: number;
  readonly nodes: readonly string[];
  /** What runs on each node. */
  readonly programs: readonly ProgramName[];
}

/** After each round everything heals, and is checked. */
export interface Round {
  readonly ms: number;
  /** In order of time. */
  readonly faults: readonly PlannedFault[];
}

const ROUND_MS_MAX = 5 * 60_000;
const FAULTS_MAX = 2;
const PAUSE_MS = { least: 500, most: 4_000 };
/** A node that was fenced is switched on again, boots and joins in less. */
const RECOVERY_MS = 15_000;
/** What passes so soon costs no node its place. */
const BRIEF = { ms: 500, recoveryMs: 5_000 };
/** One attempt in so many: everything waits for it. */
const TOTAL_EVERY = 50;
/** So many faults of a kind are drawn until one fits to those that there are already. */
const DRAWS_MAX = 20;

export function planRounds({ seed, ms, nodes, programs }: PlanOptions): Round[] {
  const chance = new Chance(seed);
  const count = Math.ceil(ms / ROUND_MS_MAX);
  const roundMs = Math.floor(ms / count);
  return Array.from({ length: count }, () => ({
    ms: roundMs,
    faults: planFaults({ chance, ms: roundMs, nodes, programs }),
  }));
}

function planFaults(
  options: Pick<PlanOptions, "ms" | "nodes" | "programs"> & { readonly chance: Chance },
): PlannedFault[] {
  const { chance, ms, nodes } = options;
  const planned: PlannedFault[] = [];
  for (let atMs = chance.between(PAUSE_MS); atMs < ms; atMs += chance.between(PAUSE_MS)) {
    const isTotal = chance.below(TOTAL_EVERY) === 0;
    if (isTotal) atMs = Math.max(atMs, ...planned.map(recoveredMs));
    const draw = chance.pick(isTotal ? TOTAL : PARTIAL);
    for (let tried = 0; tried < DRAWS_MAX; tried++) {
      const next = { atMs, ...draw(chance, options) };
      if (atMs + next.forMs > ms || !isBearable(nodes, planned, next)) continue;
      planned.push(next);
      break;
    }
  }
  return planned;
}

/** Whether the fault leaves the cluster a chance, beside those planned before it. */
function isBearable(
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

/** Nodes that may be fenced for it, or that cannot do their share. */
function endangeredNodes(nodes: readonly string[], fault: Fault): readonly string[] {
  if (fault.kind !== "partition") return touchedNodes(fault);
  const majority = fault.parts.find((part) => 2 * part.length > nodes.length) ?? [];
  return nodes.filter((node) => !majority.includes(node));
}

type DrawnFault = Omit<PlannedFault, "atMs">;
type Draw = (chance: Chance, options: Pick<PlanOptions, "nodes" | "programs">) => DrawnFault;

/** Faults that may cost a node its place. */
const GRAVE: readonly Draw[] = [
  (chance, { nodes, programs }) => ({
    // Half of them as systemd does it: back at once
    forMs: chance.below(2) === 0 ? 100 : chance.between({ least: 200, most: 5_000 }),
    fault: { kind: "kill", node: chance.pick(nodes), program: chance.pick(programs) },
  }),
  (chance, { nodes, programs }) => ({
    forMs: chance.between({ least: 200, most: 8_000 }),
    fault: { kind: "hang", node: chance.pick(nodes), program: chance.pick(programs) },
  }),
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 200, most: 6_000 }),
    fault: { kind: "freeze", node: chance.pick(nodes) },
  }),
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 300, most: 12_000 }),
    fault: {
      kind: "partition",
      parts: cut(chance, nodes, chance.between({ least: 1, most: minorityOf(nodes) })),
    },
  }),
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 500, most: 12_000 }),
    fault: {
      kind: "packet-loss",
      node: chance.pick(nodes),
      percent: chance.pick([10, 20, 30, 50, 100]),
    },
  }),
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 1_000, most: 10_000 }),
    fault: {
      kind: "power-off",
      nodes: chance
        .shuffle(nodes)
        .slice(0, chance.pick([1, 1, 2]))
        .toSorted(),
    },
  }),
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 2_000, most: 15_000 }),
    fault: { kind: "full-disk", node: chance.pick(nodes) },
  }),
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 3_000, most: 12_000 }),
    fault: {
      kind: "agents",
      node: chance.pick(nodes),
      task: chance.pick(AGENT_TASKS),
      how: chance.pick(["hang", "fail"]),
    },
  }),
];

/** Faults that every node must survive. They go with any other, so they are drawn less often. */
const SLIGHT: readonly Draw[] = [
  (chance, { nodes }) => {
    const [from = "", to = ""] = chance.shuffle(nodes);
    return {
      forMs: chance.between({ least: 1_000, most: 15_000 }),
      fault: { kind: "one-way", from, to },
    };
  },
  (chance) => ({
    forMs: chance.between({ least: 2_000, most: 10_000 }),
    fault: { kind: "busy", programs: chance.between({ least: 1, most: 8 }) },
  }),
  (chance) => ({
    forMs: chance.between({ least: 2_000, most: 12_000 }),
    fault: { kind: "power-switch", how: chance.pick(SWITCH_FAULTS) },
  }),
];

/** Faults that leave no majority. */
const TOTAL: readonly Draw[] = [
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 300, most: 12_000 }),
    fault: {
      kind: "partition",
      parts: cut(chance, nodes, minorityOf(nodes), 2 * minorityOf(nodes)),
    },
  }),
  (chance, { nodes }) => ({
    forMs: chance.between({ least: 300, most: 10_000 }),
    fault: { kind: "power-off", nodes },
  }),
];

const PARTIAL = [...GRAVE, ...GRAVE, ...SLIGHT];

/** The greatest number of nodes that is no majority. */
function minorityOf(nodes: readonly string[]): number {
  return Math.floor((nodes.length - 1) / 2);
}

/** Mixes the nodes and cuts them into parts, after so many of them. */
function cut(
  chance: Chance,
  nodes: readonly string[],
  ...places: readonly number[]
): readonly (readonly string[])[] {
  const mixed = chance.shuffle(nodes);
  const ends = [...places, nodes.length];
  return ends.map((end, index) => mixed.slice(ends[index - 1] ?? 0, end).toSorted());
}
