/**
 * The planner: the one entry point for the question "what would the cluster do?". Pure.
 *
 *     facts ─▶ scheduler ⇄ placement rules ⇄ trials ─▶ graph rules ─▶ hold back ─▶ plan
 *
 * Source: docs/architecture.md, "The planner".
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { RecoveryOutlook } from "@quorate/health";
import type { Refusal } from "@quorate/interlock";
import {
  type Amendment,
  type ClusterState,
  type Decision,
  type Variations,
  readState,
  schedule,
} from "@quorate/scheduler";
import { type Graph, withEdges } from "@quorate/transition";
import type { OperationAction } from "../io/action-to-operation.ts";
import type { LookSet } from "../io/effects.ts";
import { isAtSystemShutdown } from "../node-state/leave-request.ts";
import { factsOf, placeKey, placesOf } from "../snapshot/facts.ts";
import { holdBack } from "./graph/hold-back.ts";
import { orderUsersFirst } from "./graph/user-orderings.ts";
import { heldProbes, postponedResources, withHeldBlocked } from "./held-summary.ts";
import { planLooks } from "./plan-looks.ts";
import { FACT_RULES, GRAPH_RULES, PLACEMENT_RULES } from "./rules/all-rules.ts";
import { trialsOfAttachment } from "./rules/attached-nodes.ts";
import { CYCLING } from "./rules/placement-cycles.ts";
import { avoidedNodes, trialsOfRestartLoops } from "./rules/restart-loops.ts";
import { nextTries, trialsOfRetries, triedResources } from "./rules/retried-starts.ts";
import type { Draft, Restriction, Ruling, Snapshot, Trials } from "./rules/rule.ts";
import { assumeCopies } from "./rules/uncertain-copies.ts";
import { runTrials } from "./run-trials.ts";

export interface Plan extends Decision, RecoveryOutlook {
  /** The actions that the interlock would refuse, and that the graph therefore lacks. */
  readonly refusals: readonly Refusal[];
  /** The top-level resources that a hold leaves without actions. */
  readonly held: readonly ResourceId[];
  /** The resources of which a hold has removed any action. */
  readonly postponed: readonly ResourceId[];
  /** The probes that a hold has removed. Their resources may run on those nodes. */
  readonly heldProbes: readonly OperationAction[];
  /** The resources that are pinned because their placement does not settle. */
  readonly cycling: readonly ResourceId[];
  /** The nodes that only vote, and so need no standby. */
  readonly witnesses: readonly NodeName[];
  /** Empty unless the facts ask for them. */
  readonly looks: readonly LookSet[];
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
  const amendments = given.filter((item) => "kind" in item);
  const assumed = given.filter((item) => "constraint" in item);
  const run = (more: readonly Amendment[]): Decision =>
    schedule(cib, nowMs, ranked, { ...options, amendments: [...amendments, ...more], assumed });

  function place(tried: readonly Amendment[]): Draft {
    let draft = firstDraft({ ...snapshot, tried }, run(tried));
    // Each repetition restricts at least one more copy, and only a stricter rule supersedes one
    for (let next = restrict(draft); next !== null; next = restrict(draft))
      draft = draftOf(draft, next, run([...tried, ...next]));
    return draft;
  }

  const allowsReturn = options.ignoresStickiness === true;
  const stages = [
    trialsOfRestartLoops,
    trialsOfRetries,
    (draft: Draft): Trials => trialsOfAttachment(draft, { allowsReturn }),
  ];
  return planOf(stages.reduce((draft, stage) => runTrials(draft, stage(draft), place), place([])));
}

/** Whatever reads the state from the planner's input must give these to the scheduler. */
export function assumptionsOf(cib: Cib): readonly Amendment[] {
  return assumeCopies({ facts: factsOf(cib) });
}

/** Returns the state on which a plan for this input rests. */
export function plannedState(cib: Cib, nowMs: number): ClusterState {
  return readState(cib, nowMs, assumptionsOf(cib));
}

function firstDraft(snapshot: Snapshot & Pick<Draft, "tried">, unrestricted: Decision): Draft {
  const mayPin = (node: NodeName): boolean =>
    unrestricted.state.haveQuorum && !isAtSystemShutdown(snapshot.cib, node);
  return draftOf({ ...snapshot, unrestricted, mayPin }, [], unrestricted);
}

function draftOf(
  fixed: Snapshot & Pick<Draft, "tried" | "unrestricted" | "mayPin">,
  restrictions: readonly Restriction[],
  decision: Decision,
): Draft {
  const pins = placesOf(restrictions.filter(({ kind }) => kind === "pin"));
  return {
    ...fixed,
    restrictions,
    decision,
    ordered: orderUsersFirst(decision, fixed.configuration),
    isPinned: (place) => pins.has(place),
  };
}

/** Returns the restrictions for the scheduler's next run, or null if no rule has a new one. */
function restrict(draft: Draft): readonly Restriction[] | null {
  const keyOf = ({ kind, refusal, ...place }: Restriction): string =>
    `${kind} ${placeKey(place)} ${refusal?.rule}`;
  const known = new Set(draft.restrictions.map(keyOf));
  const isNew = (found: Restriction): boolean =>
    !known.has(keyOf(found)) &&
    (found.kind !== "pin" || found.isInterim === true || draft.mayPin(found.node));
  for (const rule of PLACEMENT_RULES) {
    const found = new Map(
      rule(draft)
        .filter(isNew)
        .map((restriction) => [keyOf(restriction), restriction]),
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
  const holds = [...rulings.flatMap((ruling) => ruling.holds ?? []), steps];
  const { graph, held } = holdBack(full, holds, { resources, followers: "overtake" });
  const cycling = restrictions.filter(({ reason }) => reason === CYCLING);
  return {
    ...decision,
    graph,
    actions: withHeldBlocked(decision, graph),
    refusals: [
      ...restrictions.flatMap(({ refusal }) => refusal ?? []),
      ...rulings.flatMap((ruling) => ruling.refusals ?? []),
    ],
    held: [...held],
    postponed: postponedResources(full, graph),
    heldProbes: heldProbes(full, graph),
    cycling: [...new Set(cycling.map(({ resource }) => resource))].sort(),
    nextTries: nextTries(draft),
    triedResources: triedResources(draft),
    avoidedNodes: avoidedNodes(draft),
    witnesses: draft.facts.witnesses,
    looks: draft.facts.needsLooks ? planLooks(graph, draft) : [],
  };
}

/** Applies everything but the holds. */
function withRulings(graph: Graph, rulings: readonly Ruling[]): Graph {
  const edges = rulings.flatMap((ruling) => ruling.edges ?? []);
  const actions = [...withEdges(graph, edges).graph.actions];
  for (const { action: id, meta, ...rest } of rulings.flatMap((ruling) => ruling.marks ?? []))
    actions[id] = { ...actions[id]!, ...rest, meta: { ...actions[id]!.meta, ...meta } };
  for (const step of rulings.flatMap((ruling) => ruling.steps ?? []))
    actions.push({ ...step, id: actions.length, after: [] });
  const times = [graph, ...rulings].flatMap((ruling) => ruling.recheckAtMs ?? []);
  return { ...graph, actions, recheckAtMs: times.length === 0 ? null : Math.min(...times) };
}
