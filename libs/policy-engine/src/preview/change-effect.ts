/** Computes the actions that a change would cause, without those that are already planned. Pure. */
import { type Cib, type CibOperation, type MoveInForce, movesInForce } from "@quorate/cib";
import { readState } from "@quorate/scheduler";
import { readinessWarnings } from "./readiness-warnings.ts";
import {
  type DeletionSteps,
  type SimulatedReplica,
  simulatedReplica,
} from "./simulated-replica.ts";
import { type FencingStep, type Step, stepsOf } from "./transition-steps.ts";
import type { Plan } from "../planning/plan-transition.ts";
import { settle } from "../planning/settle.ts";

export interface ChangeEffect {
  readonly fencing: readonly FencingStep[];
  readonly actions: readonly Step[];
  /** Currently planned actions that the change would cancel. */
  readonly dropped: readonly Step[];
  /** The move constraints that the change would add. */
  readonly moves: readonly MoveInForce[];
  /** One for each held action, and for each node whose failover the change would break. */
  readonly warnings: readonly string[];
}

export interface PlannedChange extends DeletionSteps {
  readonly changes: readonly CibOperation[];
  /** The transient attributes that are removed. */
  readonly transient: readonly { readonly node: string; readonly name: string }[];
}

/** Returns null if no node is online, as in a CIB file that no cluster has used yet. */
export function predictEffect(cib: Cib, nowMs: number, change: PlannedChange): ChangeEffect | null {
  if (!readState(cib, nowMs).nodes.some(({ online }) => online)) return null;
  const simulated = simulatedReplica(cib, nowMs, change);
  for (const operation of change.changes)
    simulated.apply((header) => ({ kind: "cib", ...header, by: "preview", operation }));
  for (const setting of change.transient)
    simulated.apply((header) => ({ kind: "attribute", ...header, ...setting, value: null }));
  return effectOf(cib, simulated, nowMs);
}

/** `simulated` began with the CIB `before`, and has received the change since. */
export function effectOf(before: Cib, simulated: SimulatedReplica, nowMs: number): ChangeEffect {
  simulated.settle();
  const { decisions, replica } = simulated;
  const { plans, last } = settle(before, nowMs, { ranked: "acted" });
  const known = new Set(movesInForce(before.root).map((move) => JSON.stringify(move)));
  return {
    ...difference(plans.length > 0 ? plans : [last], decisions),
    moves: movesInForce(replica.cib.root).filter((move) => !known.has(JSON.stringify(move))),
    warnings: [...simulated.holdWarnings(), ...readinessWarnings(before, replica.cib, nowMs)],
  };
}

/** `baseline` has the decisions that the cluster would make without the change. */
function difference(
  baseline: readonly Plan[],
  decisions: readonly Plan[],
): Pick<ChangeEffect, "fencing" | "actions" | "dropped"> {
  const keyOf = ({ cause: _cause, ...step }: Step): string => JSON.stringify(step);
  const planned = baseline.flatMap(stepsOf);
  const steps = decisions.flatMap(stepsOf);
  const [old, now] = [new Set(planned.map(keyOf)), new Set(steps.map(keyOf))];
  const fenced = new Set(baseline.flatMap(({ fencing }) => fencing).map(({ node }) => node));
  return {
    fencing: decisions
      .flatMap(({ fencing }) => fencing)
      .filter(({ node }) => !fenced.has(node))
      .map(({ node, op, reason }) => ({ node, op, reason })),
    actions: steps.filter((step) => !old.has(keyOf(step))),
    dropped: decisions.length === 0 ? [] : planned.filter((step) => !now.has(keyOf(step))),
  };
}
