/**
 * The head start of the node that must win a fence race. It has to cover that node's whole `off`.
 * Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import type { NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { type MeasuredOff, measuredOff } from "./off-times.ts";

/** The head start without measurements. Power switches and BMCs act within seconds. */
export const RACE_DELAY_MS = 10_000;
/**
 * The first round lasts for this many times the sum of both delays. A DC that cannot know its role
 * fences only after that sum, and needs time for its queries and its `off`.
 */
export const FIRST_ROUND_FACTOR = 2;
/** Beyond this delay, the margin over a slow `off` is only `RACE_DELAY_MS`. */
const FULL_MARGIN_MS_MAX = 30_000;
/** Covers the difference between the deadlines of the two nodes, and a busy winner. */
const FLOOR_MS = 1_500;
/** If a link fails in one direction first, the deadlines differ by one dead time. */
const FLOOR_DEAD_TIMES = 2;
/** The next `off` may take this many times as long as the slowest recent one. */
const MARGIN_FACTOR = 1.5;
/** An `off` needs at least a command and a confirmation. */
const QUERIES_PER_OFF = 2;

export interface RaceConditions {
  /** True if the peer fences at the same deadline as this node, and at its first attempt. */
  readonly isOrderly: boolean;
  readonly deadTimeMs: number;
  /** How long the devices take for a query now. It can refute a measurement, but not replace it. */
  readonly queryMs: number;
}

export function headStartMs(off: MeasuredOff, race: RaceConditions): number {
  if (off.slowestMs === null) return RACE_DELAY_MS;
  const floorMs = Math.max(FLOOR_MS, FLOOR_DEAD_TIMES * race.deadTimeMs);
  const coverMs = (offMs: number): number => Math.ceil(floorMs + MARGIN_FACTOR * offMs);
  const mostMs = Math.max(FULL_MARGIN_MS_MAX, off.slowestMs + RACE_DELAY_MS);
  const measuredMs = Math.min(coverMs(off.slowestMs), mostMs);
  const leastMs =
    off.isComplete && race.isOrderly
      ? Math.min(coverMs(QUERIES_PER_OFF * race.queryMs), RACE_DELAY_MS)
      : RACE_DELAY_MS;
  return Math.max(measuredMs, leastMs);
}

/** The race delay of one node, for the times when it has less at stake. */
export interface NodeRaceDelay {
  readonly node: NodeName;
  /** How long its peer took to switch it off, or null if that was never timed. */
  readonly timedOffMs: number | null;
  /** The delay if the peer falls silent, and the devices work. */
  readonly usualMs: number;
  readonly maxMs: number;
}

/** Returns the delays of both nodes, or none unless the cluster has two nodes. */
export function nodeRaceDelays(
  replica: Pick<Replica, "cib" | "fences" | "nodes">,
  deadTimeMs: number,
): readonly NodeRaceDelay[] {
  const nodes = [...replica.nodes.keys()].toSorted();
  if (nodes.length !== 2) return [];
  return nodes.map((node, at) => {
    const off = measuredOff(replica, { gateway: nodes[1 - at]!, target: node });
    const delayMs = (isOrderly: boolean): number =>
      headStartMs(off, { isOrderly, deadTimeMs, queryMs: 0 });
    return { node, timedOffMs: off.slowestMs, usualMs: delayMs(true), maxMs: delayMs(false) };
  });
}
