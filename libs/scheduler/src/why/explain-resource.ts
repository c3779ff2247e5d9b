/**
 * Implements `quorate why`, which explains why a resource runs where it does, or why it does not
 * run where expected. The answer contains the resource's state, the scheduler's decision with its
 * scores, the obstacles, and the smallest single change that would make the resource run on a given
 * node. Pure: uses only the CIB and the time.
 */
import type { Cib } from "@quorate/cib";
import { type Result, err, ok, spellNode } from "@quorate/core";
import { schedule } from "../schedule.ts";
import type {
  Assignment,
  ClusterState,
  Decision,
  FailCount,
  FailedOperation,
  FencingDecision,
  ResourceTree,
  SummaryAction,
} from "../types.ts";
import { type ChangeContext, type Planner } from "./suggested-change-types.ts";
import { didYouMean } from "./did-you-mean.ts";
import { notesOf, obstaclesOf } from "./obstacles.ts";
import { type Relations, isPartOf, plainId, relationsOf } from "./related-resources.ts";
import { ruleAnnotator, annotateRules } from "./rule-text.ts";
import { type WhatIf, comesToRun, findChanges, runs } from "./what-if.ts";

export interface WhyQuestion {
  /** The resource id. A group or clone includes all its members. */
  readonly resource: string;
  /** The node to ask about; null means any node. */
  readonly node: string | null;
  /**
   * The maximum number of configuration changes to simulate when searching for a fix. 0 disables
   * the search.
   */
  readonly trialsMax?: number;
  /** Nodes that are assumed to be lost. They are neither named as obstacles nor part of a fix. */
  readonly assumedLost?: readonly string[];
  /** Nodes that do not respond, although the CIB does not show them as lost yet. */
  readonly silent?: readonly string[];
}

/** A resource on which the cluster does not act, whatever the scheduler decides. */
export interface Hold {
  readonly resource: string;
  readonly node: string;
  readonly summary: string;
  readonly remedy: string;
  readonly command: string | null;
}

/** A caller's own decision for the CIB, and the function that made it. */
export interface GivenPlan {
  readonly decision: Decision;
  readonly plan: Planner;
  readonly holds: readonly Hold[];
}

export interface ResourceExplanation {
  readonly resource: string;
  readonly kind: string;
  readonly node: string | null;
  /** The resource's primitives and instances, with their current nodes. */
  readonly now: readonly {
    readonly resource: string;
    readonly role: string;
    readonly nodes: readonly string[];
    readonly failed: boolean;
    readonly pendingTask: string | null;
  }[];
  /** Nodes that are lost and not known to be off. */
  readonly lost: readonly string[];
  /** The nodes in `now` that do not respond. Absent if there are none. */
  readonly silent?: readonly string[];
  /**
   * Whether the resource runs as requested:
   * - `there`: the resource already does.
   * - `coming`: the resource will, once the decision is carried out.
   * - `no`: the resource will not.
   */
  readonly answer: "there" | "coming" | "no";
  /** True if the answer is about promotion, because the resource is promotable and already runs. */
  readonly promoted: boolean;
  readonly plan: readonly SummaryAction[];
  readonly fencing: readonly FencingDecision[];
  /** The assignment of each primitive, with its candidate nodes (best first) and score terms. */
  readonly assignments: readonly Assignment[];
  /**
   * The reasons that keep the resource from running as requested, root cause first. If the resource
   * already runs as requested, the list holds informational notes instead.
   */
  readonly obstacles: readonly string[];
  /** The holds of the resource and of those tied to it. Absent if there are none. */
  readonly holds?: readonly Hold[];
  readonly failures: readonly FailedOperation[];
  readonly failCounts: readonly FailCount[];
  /** The suggested changes; null if none is needed or the search is disabled. */
  readonly change: WhatIf | null;
  readonly warnings: readonly string[];
}

/**
 * Explains a resource. Returns an error with similar names if the resource or node does not exist.
 */
export function explainResource(
  cib: Cib,
  nowMs: number,
  { resource, node: given, trialsMax, assumedLost, silent = [] }: WhyQuestion,
  { decision: scheduled, plan, holds: allHolds }: GivenPlan = {
    decision: schedule(cib, nowMs),
    plan: schedule,
    holds: [],
  },
): Result<ResourceExplanation, string> {
  const decision = assumedLost === undefined ? scheduled : withoutNodes(scheduled, assumedLost);
  const { state } = decision;
  const nodes = state.nodes.map(({ name }) => name);
  const spelled = given === null ? ok(null) : spellNode(given, nodes);
  if (!spelled.ok) return spelled;
  const node = spelled.value;
  if (node !== null && !nodes.includes(node))
    return err(`the CIB has no node ${node}${didYouMean(node, nodes)}`);
  const relations = relationsOf(cib, resource);
  if (relations === null) return explainOrphan(decision, resource, allHolds);
  if (
    relations.instance !== "" &&
    !state.resources.some(({ id }) => isPartOf(relations, id) && id.endsWith(relations.instance))
  )
    return err(noInstanceText(decision, relations));
  const { context, answer: unheld } = answerOf({ cib, decision, plan, relations, node }, nowMs);
  const inIt = (id: string): boolean => isPartOf(relations, id);
  const tied = new Set(relations.tied.flatMap(({ primitives }) => primitives));
  const annotate = ruleAnnotator(relations.constraints);
  const now = nowOf(state, relations);
  const unknown = silent.filter((name) => now.some((one) => one.nodes.includes(name)));
  const holds = allHolds.filter((one) => inIt(one.resource) || tied.has(plainId(one.resource)));
  const isHeld = holds.some((one) => inIt(one.resource));
  const answer = isHeld && unheld === "coming" ? "no" : unheld;
  return ok({
    ...(holds.length === 0 ? {} : { holds }),
    ...(unknown.length === 0 ? {} : { silent: unknown }),
    resource,
    kind: relations.kind,
    node,
    answer,
    promoted: context.promoted,
    now,
    lost: lostNodes(state),
    plan: decision.actions
      .filter((action) => inIt(action.resource))
      .map((action) => ({ ...action, causes: action.causes.map(annotate) })),
    fencing: decision.fencing,
    assignments: decision.assignments
      .filter((one) => inIt(one.resource))
      .map((one) => annotateRules(one, annotate)),
    obstacles: (answer === "there" ? notesOf(context) : obstaclesOf(context)).map(annotate),
    failures: state.failedOperations.filter(
      (one) => inIt(one.resource) || tied.has(plainId(one.resource)),
    ),
    failCounts: state.failCounts.filter((one) => inIt(one.resource)),
    change:
      answer === "no" && !isHeld && trialsMax !== 0 ? findChanges(context, nowMs, trialsMax) : null,
    warnings: decision.warnings,
  });
}

/**
 * Determines whether the resource runs, or will run, as requested. If the resource is promotable
 * and already runs, determines whether it is or will be promoted instead.
 */
function answerOf(
  asked: Omit<ChangeContext, "promoted">,
  nowMs: number,
): { readonly context: ChangeContext; readonly answer: ResourceExplanation["answer"] } {
  const { cib, decision, relations } = asked;
  const answerTo = (context: ChangeContext): ResourceExplanation["answer"] => {
    if (runs(decision.state, context) && staysThere(decision, context)) return "there";
    return comesToRun(cib, decision, { context, nowMs }) ? "coming" : "no";
  };
  const context = { ...asked, promoted: false };
  const answer = answerTo(context);
  const promotable = decision.state.tree.some(
    (tree) => tree.promotable && relations.chain.includes(tree.id),
  );
  if (answer !== "there" || !promotable) return { context, answer };
  const promotion = { ...asked, promoted: true };
  return { context: promotion, answer: answerTo(promotion) };
}

function withoutNodes(decision: Decision, lost: readonly string[]): Decision {
  const { state, assignments } = decision;
  return {
    ...decision,
    state: { ...state, nodes: state.nodes.filter(({ name }) => !lost.includes(name)) },
    assignments: assignments.map((one) => ({
      ...one,
      candidates: one.candidates.filter(({ node }) => !lost.includes(node)),
    })),
  };
}

function noInstanceText({ state }: Decision, { id, instance, primitives }: Relations): string {
  const known = state.resources
    .map((one) => one.id)
    .filter((one) => primitives.includes(plainId(one)));
  return `there is no instance ${id}${instance}: ${known.some((one) => one.includes(":")) ? `the instances are ${known.join(", ")}` : `${id} is not a clone`}`;
}

function lostNodes({ nodes }: ClusterState): string[] {
  return nodes.filter(({ unclean, online }) => unclean && !online).map(({ name }) => name);
}

function nowOf(state: ClusterState, relations: Relations): ResourceExplanation["now"] {
  return state.resources
    .filter(({ id, orphan }) => isPartOf(relations, id) && !orphan)
    .map(({ id, role, runningOn, failed, pendingTask }) => ({
      resource: id,
      role,
      nodes: runningOn,
      failed,
      pendingTask,
    }));
}

const LEAVING: ReadonlySet<string> = new Set(["Stop", "Move", "Migrate", "Recover"]);

/**
 * True unless the decision stops or moves the resource. For a clone, one remaining instance is
 * enough.
 */
function staysThere(
  { actions, assignments }: Decision,
  { relations, node }: ChangeContext,
): boolean {
  const leaving = actions.filter(
    ({ resource, task, blocked, from }) =>
      isPartOf(relations, resource) &&
      !blocked &&
      LEAVING.has(task) &&
      (node === null || from === node),
  );
  if (leaving.length === 0) return true;
  const stays = assignments.filter(
    ({ resource, from, to }) =>
      isPartOf(relations, resource) &&
      to !== null &&
      from.includes(to) &&
      (node === null || to === node),
  );
  return relations.kind === "clone" && stays.length > 0;
}

/** Explains a resource that is no longer configured but may still be running. */
function explainOrphan(
  { state, actions, fencing, warnings, assignments }: Decision,
  resource: string,
  allHolds: readonly Hold[],
): Result<ResourceExplanation, string> {
  const left = state.resources.filter(
    ({ id, configId, orphan }) => orphan && (id === resource || configId === resource),
  );
  if (left.length === 0)
    return err(
      `the CIB has no resource ${resource}${didYouMean(plainId(resource), namesIn(state.tree))}`,
    );
  const holds = allHolds.filter((one) => plainId(one.resource) === resource);
  return ok({
    ...(holds.length === 0 ? {} : { holds }),
    resource,
    kind: "primitive",
    node: null,
    answer: "no",
    promoted: false,
    lost: lostNodes(state),
    now: left.map(({ id, role, runningOn, failed, pendingTask }) => ({
      resource: id,
      role,
      nodes: runningOn,
      failed,
      pendingTask,
    })),
    plan: actions.filter((one) => plainId(one.resource) === resource),
    fencing,
    assignments: assignments.filter((one) => plainId(one.resource) === resource),
    obstacles: [`${resource} is no longer configured (it is an orphan)`],
    failures: [],
    failCounts: [],
    change: null,
    warnings,
  });
}

function namesIn(trees: readonly ResourceTree[]): string[] {
  return trees.flatMap(({ id, children }) => [plainId(id), ...namesIn(children)]);
}
