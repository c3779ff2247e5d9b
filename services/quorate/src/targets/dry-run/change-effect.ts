/**
 * Computes the actions that a change would cause, excluding actions that are already planned. Pure.
 */
import { type Cib, movesInForce } from "@quorate/cib";
import { type Decision, schedule } from "@quorate/scheduler";
import { placeOfMove } from "@quorate/status-view";
import { localMomentText } from "@quorate/terminal";
import {
  type FencingStep,
  type Step,
  fencingText,
  readinessWarnings,
  stepTexts,
  stepsOf,
} from "@quorate/policy-engine";
import type { InMemoryCluster } from "./in-memory-cluster.ts";

export interface Effect {
  readonly fencing: readonly FencingStep[];
  readonly actions: readonly Step[];
  /** Currently planned actions that the change would cancel. */
  readonly dropped: readonly Step[];
}

export interface DescribedEffect {
  readonly effect: Effect;
  /** The effect of the change as lines of text. Empty if no resource would be affected. */
  readonly lines: readonly string[];
  /** One for each node whose failover the change would break. */
  readonly warnings: readonly string[];
}

/**
 * Describes the effect of a change. `before` is the CIB before the change, and `tried` is an
 * in-memory copy of the cluster to which the change was applied.
 */
export function describeEffect(
  before: Cib,
  tried: InMemoryCluster,
  nowMs: number,
): DescribedEffect {
  const { decisions, cib } = tried.finish();
  const effect = effectOf(schedule(before, nowMs, "acted"), decisions);
  const lines = [...linesOf(effect), ...keptLines(before, cib, nowMs)];
  return { effect, lines, warnings: readinessWarnings(before, cib, nowMs) };
}

/**
 * Compares the scheduler's `decisions` after the change with `baseline`, the decision that the
 * scheduler would make without the change.
 */
function effectOf(baseline: Decision, decisions: readonly Decision[]): Effect {
  const keyOf = ({ cause: _cause, ...step }: Step): string => JSON.stringify(step);
  const planned = stepsOf(baseline);
  const steps = decisions.flatMap(stepsOf);
  const [old, now] = [new Set(planned.map(keyOf)), new Set(steps.map(keyOf))];
  const fenced = new Set(baseline.fencing.map(({ node }) => node));
  return {
    fencing: decisions
      .flatMap(({ fencing }) => fencing)
      .filter(({ node }) => !fenced.has(node))
      .map(({ node, op, reason }) => ({ node, op, reason })),
    actions: steps.filter((step) => !old.has(keyOf(step))),
    dropped: decisions.length === 0 ? [] : planned.filter((step) => !now.has(keyOf(step))),
  };
}

function linesOf({ fencing, actions, dropped }: Effect): readonly string[] {
  const fenced = new Set(fencing.map(({ node }) => node));
  return [
    ...fencing.map((one) => `would ${fencingText(one)}`),
    ...stepTexts(actions, fenced).map((text) => `would ${text}`),
    ...stepTexts(dropped, fenced).map((text) => `would no longer ${text}`),
  ];
}

/** Describes the move constraints that the change would add. */
function keptLines(before: Cib, after: Cib, nowMs: number): readonly string[] {
  const known = new Set(movesInForce(before.root).map((move) => JSON.stringify(move)));
  return movesInForce(after.root)
    .filter((move) => !known.has(JSON.stringify(move)))
    .map((move) => {
      const { endMs, resource } = move;
      const end = endMs === null ? "it is cleared" : localMomentText(endMs, nowMs);
      return `would keep ${resource} ${placeOfMove(move)} until ${end}`;
    });
}
