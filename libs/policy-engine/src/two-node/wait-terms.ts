/**
 * The replicated facts that set the deadline of the peer, after one entry of the log. The nodes
 * learn of a commit at different times, so a fence race cannot take them from the applied state.
 * Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import { clusterValue } from "@quorate/cib";
import {
  EXPECTED_PAUSE_ATTRIBUTE,
  type MonotonicMs,
  type NodeName,
  parseExpectedPause,
} from "@quorate/core";
import { type Replica, transientAttribute } from "@quorate/replica";
import type { Liveness, SilenceAllowance } from "../liveness/liveness.ts";
import { holdsFencing } from "../fence-state/drill-hold.ts";

interface Hold {
  readonly node: NodeName;
  readonly id: string;
  readonly endsAtMs: MonotonicMs;
}

export interface WaitTerms {
  readonly pauseToleranceMs: number;
  readonly pauses: readonly Hold[];
  /** The hold on the fencing of a drill's target. No other hold of that drill is longer. */
  readonly drill: Hold | null;
}

/**
 * `before` has the terms after the previous entry, and is null for the applied state. An
 * announcement that has not been applied counts from now.
 */
export function waitTermsOf(
  { cib, nodes, drills }: Replica,
  before: WaitTerms | null,
  { clock: { nowMs }, expectedPauses, drillTimer }: Liveness,
): WaitTerms {
  const pauses = [...nodes.keys()].flatMap((node) => {
    const id = transientAttribute(cib, node, EXPECTED_PAUSE_ATTRIBUTE);
    const durationMs = parseExpectedPause(id);
    if (id === null || durationMs === null) return [];
    if (before === null) return { node, id, endsAtMs: nowMs + expectedPauses.leftMs(node, nowMs) };
    const known = before.pauses.find((pause) => pause.node === node);
    if (known?.id === id) return known;
    return { node, id, endsAtMs: Math.max(nowMs + durationMs, known?.endsAtMs ?? nowMs) };
  });
  const terms = { pauseToleranceMs: clusterValue(cib, "pause-tolerance"), pauses };
  const { current } = drills;
  if (current === null || !holdsFencing(current, current.target)) return { ...terms, drill: null };
  const { id, target: node } = current;
  const endsAtMs = nowMs + drillTimer.leftMs(current, node, nowMs);
  return { ...terms, drill: { node, id, endsAtMs } };
}

/**
 * If a drill holds in only some states, this node also allows for the hold that its peer grants.
 */
export function allowancesOf(possible: readonly WaitTerms[], peer: NodeName): SilenceAllowance[] {
  const isDrillCertain = new Set(possible.map(({ drill }) => drill?.id)).size === 1;
  return possible.map(({ pauseToleranceMs, pauses, drill }) => {
    const isHeld = drill !== null && (drill.node === peer || !isDrillCertain);
    const holds = isHeld ? [...pauses, drill] : pauses;
    return { pauseToleranceMs, untilMs: Math.max(...holds.map(({ endsAtMs }) => endsAtMs)) };
  });
}
