/** The result of a chaos run, as data (`--json`) and as a table of at most 80 columns. */
import { seconds } from "../workloads/schedule.ts";
import type { FaultKind } from "./fault.ts";
import type { Gap } from "./longest-downtime-tracker.ts";
import type { WriteCounts } from "./cib-writers.ts";

/** The kinds of invariant violation. None may occur under any fault. */
export const VIOLATIONS = [
  "double activity",
  "healthy node fenced",
  "healthy node lost",
  "write lost",
  "refused write done",
  "CIBs differ",
  "events differ",
  "program ended by itself",
  "no rest after the faults",
] as const;
export type ViolationKind = (typeof VIOLATIONS)[number];

export interface Violation {
  readonly kind: ViolationKind;
  readonly text: string;
}

export interface Fencing {
  readonly node: string;
  readonly reason: string;
}

export interface ChaosResult {
  readonly seed: number;
  readonly minutes: number;
  readonly faults: readonly FaultKind[];
  readonly fencings: readonly Fencing[];
  readonly withoutDc: Gap | null;
  readonly outage: Gap | null;
  /** The longest time, over all rounds, from the last fault until all resources ran again. */
  readonly restMs: number;
  readonly writes: WriteCounts;
  /**
   * The longest stall of the test process, which also hosts the power switch. A high value means
   * that the machine was overloaded.
   */
  readonly stallMs: number;
  readonly violations: readonly Violation[];
}

const COLUMNS = 80;
const NUMBER_WIDTH = 8;

export function renderResult(result: ChaosResult): string {
  const { faults, fencings, withoutDc, outage, restMs, writes, stallMs, violations } = result;
  const reasons = fencings.map(({ reason }) => withoutDetails(reason));
  const found = (kind: ViolationKind): number =>
    violations.filter((violation) => violation.kind === kind).length;
  const lines = [
    line("faults", faults.length),
    ...countEach(faults),
    line("attempts to fence a node", fencings.length),
    ...countEach(reasons),
    line("longest time without a DC, s", seconds(withoutDc?.ms ?? 0)),
    line("longest time without an acknowledged write, s", seconds(writes.gap?.ms ?? 0)),
    line(`longest outage of a resource, s (${outage?.what ?? "none"})`, seconds(outage?.ms ?? 0)),
    line("longest time to come to rest after the faults, s", seconds(restMs)),
    line("longest stall of this program, s", seconds(stallMs)),
    line("writes acknowledged", writes.acknowledged),
    line("writes refused", writes.refused),
    line("writes of which it is not known", writes.unknown),
    "What must not happen:",
    ...VIOLATIONS.map((kind) => line(`  ${kind}`, found(kind))),
  ];
  return lines.join("\n");
}

/**
 * Strips node names and durations from the reason for a fencing, so that similar reasons are
 * counted together.
 */
function withoutDetails(reason: string): string {
  return reason.replaceAll(/node\d+/g, "N").replaceAll(/ (for )?\d+ ms( ago)?/g, "");
}

function countEach(words: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  const sorted = [...counts].toSorted(([a, m], [b, n]) => n - m || (a < b ? -1 : 1));
  return sorted.map(([word, count]) => line(`  ${word}`, count));
}

function line(name: string, value: number | string): string {
  const width = COLUMNS - NUMBER_WIDTH;
  return `${fit(name, width).padEnd(width)}${String(value).padStart(NUMBER_WIDTH)}`;
}

/** Truncates the text to `width`, with an ellipsis. */
function fit(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, width - 1)}…`;
}
