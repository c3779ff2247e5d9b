/**
 * The planner: the one entry point for the question "what would the cluster do?". Pure.
 *
 *     facts ─▶ scheduler ⇄ placement rules ─▶ graph rules ─▶ hold back ─▶ plan
 *
 * Source: docs/architecture.md, "The planner".
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Refusal } from "@quorate/interlock";
import { type Amendment, type Decision, type Variations, schedule } from "@quorate/scheduler";
import { type Graph, withEdges } from "@quorate/transition";
import type { OperationAction } from "../io/action-to-operation.ts";
import { isAtSystemShutdown } from "../node-state/leave-request.ts";
import { factsOf, placeKey } from "../snapshot/facts.ts";
import {
  withCorrectionsProbed,
  withStopsDeferred,
  withStopsOfHidden,
} from "./graph/hidden-copies.ts";
import { holdBack } from "./graph/hold-back.ts";
import { orderUsersFirst } from "./graph/user-orderings.ts";
import { heldProbes, postponedResources, withHeldBlocked } from "./held-summary.ts";
import { FACT_RULES, GRAPH_RULES, PLACEMENT_RULES } from "./rules/all-rules.ts";
import type { Draft, Restriction, Ruling, Snapshot } from "./rules/rule.ts";

export interface Plan extends Decision {
  /** The actions that the interlock would refuse, and that the graph therefore lacks. */
  readonly refusals: readonly Refusal[];
  /** The top-level resources that a hold leaves without actions. */
  readonly held: readonly ResourceId[];
  /** The resources of which a hold has removed any action. */
  readonly postponed: readonly ResourceId[];
  /** The probes that a hold has removed. Their resources may run on those nodes. */
  readonly heldProbes: readonly OperationAction[];
}

/** `cib` may have facts: see snapshot/scheduler-input.ts. The options are those of `schedule`. */
export function planTransition(
  cib: Cib,
  nowMs: number,
  ranked: "all" | "acted" | "none" = "all",
  options: Pick<Variations, "ignoresStickiness" | "checkpoint"> = {},
): Plan {
  const snapshot: Snapshot = {
    cib,
    configuration: configurationOf(cib.root),
    resources: { cib, index: null },
    facts: factsOf(cib),
    nowMs,
  };
  const given = FACT_RULES.flatMap((rule) => rule(snapshot));
  const amendments = given.filter((one) => "kind" in one);
  const assumed = given.filter((one) => "constraint" in one);
  const run = (more: readonly Amendment[]): Decision =>
    schedule(cib, nowMs, ranked, { ...options, amendments: [...amendments, ...more], assumed });

  let draft = firstDraft(snapshot, run([]));
  // Each repetition restricts at least one more copy, and only a stricter rule supersedes one
  for (let next = restrict(draft); next !== null; next = restrict(draft))
    draft = draftOf(draft, next, run(next));
  return planOf(draft);
}

function firstDraft(snapshot: Snapshot, unrestricted: Decision): Draft {
  const { cib, configuration, facts } = snapshot;
  const { haveQuorum } = unrestricted.state;
  const doubtful = haveQuorum ? withStopsDeferred(unrestricted, facts.doubtful, configuration) : [];
  const mayPin = (node: NodeName): boolean => haveQuorum && !isAtSystemShutdown(cib, node);
  const fixed = { ...snapshot, facts: { ...facts, doubtful }, unrestricted, mayPin };
  return draftOf(fixed, [], unrestricted);
}

function draftOf(
  fixed: Snapshot & Pick<Draft, "unrestricted" | "mayPin">,
  restrictions: readonly Restriction[],
  scheduled: Decision,
): Draft {
  const { facts, configuration, unrestricted } = fixed;
  const stopping = withStopsOfHidden(scheduled, facts.doubtful);
  const graph = withCorrectionsProbed({ ...unrestricted, graph: stopping }, facts.doubtful);
  const decision = { ...scheduled, graph };
  const pins = new Set(restrictions.filter(({ kind }) => kind === "pin").map(placeKey));
  return {
    ...fixed,
    restrictions,
    decision,
    ordered: orderUsersFirst(decision, configuration),
    isPinned: (place) => pins.has(placeKey(place)),
  };
}

/** Returns the restrictions for the scheduler's next run, or null if no rule has a new one. */
function restrict(draft: Draft): readonly Restriction[] | null {
  const keyOf = (one: Restriction): string => `${one.kind} ${placeKey(one)} ${one.refusal?.rule}`;
  const known = new Set(draft.restrictions.map(keyOf));
  const isNew = (one: Restriction): boolean =>
    !known.has(keyOf(one)) &&
    (one.kind !== "pin" || one.isInterim === true || draft.mayPin(one.node));
  for (const rule of PLACEMENT_RULES) {
    const found = new Map(
      rule(draft)
        .filter(isNew)
        .map((one) => [keyOf(one), one]),
    );
    if (found.size === 0) continue;
    const isRefused = [...found.values()].some(({ refusal }) => refusal !== undefined);
    const superseded = new Set(Array.from(found.values(), ({ supersedes }) => supersedes));
    const kept = draft.restrictions.filter(
      ({ isProvisional, reason }) => !(isRefused && isProvisional) && !superseded.has(reason),
    );
    return [...kept, ...found.values()];
  }
  return null;
}

function planOf(draft: Draft): Plan {
  const { decision, ordered, resources, restrictions } = draft;
  const rulings = GRAPH_RULES.map((rule) => rule(ordered.graph, draft));
  const full = withRulings(ordered.graph, rulings);
  const steps = {
    reason: "a rule has added them",
    goals: full.actions.slice(ordered.graph.actions.length),
  };
  const holds = [...rulings.flatMap((one) => one.holds ?? []), steps];
  const { graph, held } = holdBack(full, holds, { resources, followers: "overtake" });
  return {
    ...decision,
    graph,
    actions: withHeldBlocked(decision, graph),
    refusals: [
      ...restrictions.flatMap(({ refusal }) => refusal ?? []),
      ...rulings.flatMap((one) => one.refusals ?? []),
    ],
    held: [...held],
    postponed: postponedResources(full, graph),
    heldProbes: heldProbes(full, graph),
  };
}

/** Applies everything but the holds. */
function withRulings(graph: Graph, rulings: readonly Ruling[]): Graph {
  const edges = rulings.flatMap((one) => one.edges ?? []);
  const actions = [...withEdges(graph, edges).graph.actions];
  for (const { action: id, meta, ...rest } of rulings.flatMap((one) => one.marks ?? []))
    actions[id] = { ...actions[id]!, ...rest, meta: { ...actions[id]!.meta, ...meta } };
  for (const step of rulings.flatMap((one) => one.steps ?? []))
    actions.push({ ...step, id: actions.length, after: [] });
  const times = [graph, ...rulings].flatMap((one) => one.recheckAtMs ?? []);
  return { ...graph, actions, recheckAtMs: times.length === 0 ? null : Math.min(...times) };
}
