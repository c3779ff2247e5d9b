/**
 * Plans `quorate resource rebalance`: moves to the nodes that the resources would have without
 * stickiness. Each move is simulated with its constraint, and again after its removal. Pure.
 */
import { type Cib, type MoveSpec, moveConstraint, moveId, movesInForce } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type Decision,
  type Placements,
  nodesOf,
  placementsOf,
  withConstraint,
  withoutConstraint,
} from "@quorate/scheduler";
import { type Layout, isSettled, serversByNode, settledLayout } from "./settled-layout.ts";
import { planTransition } from "../planning/plan-transition.ts";

export interface Relocation {
  /** A top-level resource. */
  readonly resource: ResourceId;
  readonly role: MoveSpec["role"];
  readonly from: NodeName;
  readonly to: NodeName;
}

export interface RebalanceStep extends Relocation {
  /** The constraint that causes it. */
  readonly move: Omit<MoveSpec, "endMs">;
  /** The other relocations that it causes. */
  readonly also: readonly Relocation[];
  /** The primitives that it restarts on their nodes. */
  readonly restarts: readonly ResourceId[];
}

export interface RebalancePlan {
  readonly steps: readonly RebalanceStep[];
  readonly skipped: readonly (Relocation & { readonly reason: string })[];
  readonly after: Layout;
}

/** Promotions come first, because their dependents follow them. */
const ROLES = ["Promoted", "Started"] as const;

export function planRebalance(cib: Cib, nowMs: number): RebalancePlan {
  const steps: RebalanceStep[] = [];
  let next = nextRebalanceStep(cib, nowMs, steps);
  while (next.steps.length > 0) {
    steps.push(...next.steps);
    next = nextRebalanceStep(next.after.cib, nowMs, steps);
  }
  return { ...next, steps };
}

/**
 * Returns a plan of one step, or else one without steps that lists the skipped moves. No step takes
 * a resource off the same node as one in `done` did, which bounds their number.
 */
export function nextRebalanceStep(
  cib: Cib,
  nowMs: number,
  done: readonly Relocation[],
): RebalancePlan {
  const layout = settledLayout(cib, nowMs);
  const isRepeated = ({ resource, role, from }: Relocation): boolean =>
    done.some((one) => one.resource === resource && one.role === role && one.from === from);
  const skipped: RebalancePlan["skipped"][number][] = [];
  for (const wanted of preferredMoves(layout, nowMs)) {
    const plan = isRepeated(wanted) ? "it has moved back" : tryRelocation(layout, nowMs, wanted);
    if (typeof plan !== "string") return plan;
    skipped.push({ ...wanted, reason: plan });
  }
  for (const wanted of spreadingMoves(layout).filter((one) => !isRepeated(one))) {
    const plan = tryRelocation(layout, nowMs, wanted);
    if (typeof plan === "string" || freeNodes(plan.after).length >= freeNodes(layout).length)
      continue;
    if (preferredMoves(plan.after, nowMs).every(({ resource }) => resource !== wanted.resource))
      return plan;
  }
  return { steps: [], skipped, after: layout };
}

/** Judges a step whose constraint is set. `diverted`: the constraint must be removed at once. */
export function stepState(decision: Decision, step: Relocation): "moving" | "done" | "diverted" {
  if (vetoedPromotion(decision, decision) !== null) return "diverted";
  if (hasArrived(placementsOf(decision), step)) return isSettled(decision) ? "done" : "moving";
  const assigned = placementsOf({ ...decision, actions: [] });
  if (step.role === "Promoted" && !hasArrived(assigned, step)) return "diverted";
  // A start may be blocked until an earlier transition has ended
  return isSettled(decision) ? "diverted" : "moving";
}

/** True if the step has promoted its target, and only its constraint keeps the primary there. */
export function wouldRevert(cib: Cib, nowMs: number, step: RebalanceStep): boolean {
  const decision = planTransition(withoutConstraint(moveId(step.move))(cib), nowMs, "none");
  const placements = placementsOf(decision);
  const isPromoted = ({ resource, to }: Relocation): boolean =>
    decision.state.resources.some(
      ({ configId, role, runningOn, failed }) =>
        role === "Promoted" &&
        !failed &&
        runningOn.includes(to) &&
        placements.get(resource)?.primitives.has(configId),
    );
  return [step, ...step.also].some(
    (one) => one.role === "Promoted" && isPromoted(one) && !hasArrived(placements, one),
  );
}

/** A move to a node that another resource has yet to leave comes late, so that they never share. */
function preferredMoves({ cib, placements }: Layout, nowMs: number): readonly Relocation[] {
  const preferred = placementsOf(planTransition(cib, nowMs, "none", { ignoresStickiness: true }));
  const moves = relocations(placements, preferred);
  const rank = ({ role, to }: Relocation): number =>
    role === "Promoted" ? 0 : 1 + moves.filter(({ from }) => from === to).length;
  return moves.toSorted((a, b) => rank(a) - rank(b));
}

function spreadingMoves(layout: Layout): readonly Relocation[] {
  const free = freeNodes(layout);
  return [...serversByNode(layout)]
    .filter(([, servers]) => servers.length > 1)
    .flatMap(([from, servers]) => servers.map((resource) => ({ resource, from })))
    .flatMap((server) => free.map((to): Relocation => ({ ...server, role: "Started", to })));
}

function freeNodes(layout: Layout): readonly NodeName[] {
  return [...serversByNode(layout)].flatMap(([node, servers]) => (servers.length > 0 ? [] : node));
}

/**
 * Returns the plan, or the reason against it. A preference lets the resource return if its start
 * fails. But it would outweigh a veto that an agent sets during the move, and loses against infinite
 * stickiness. A ban from the present node does neither.
 */
function tryRelocation(layout: Layout, nowMs: number, wanted: Relocation): RebalancePlan | string {
  const { resource, role, from, to } = wanted;
  const attempt = (kind: MoveSpec["kind"], node: NodeName): RebalancePlan | string =>
    tryMove(layout, nowMs, { ...wanted, move: { resource, role, kind, node } });
  if (placesOf(layout.placements, resource, "Promoted").length === 0) {
    const plan = attempt("prefer", to);
    if (typeof plan !== "string" && plan.steps[0]!.also.every((one) => one.role !== "Promoted"))
      return plan;
  }
  return attempt("ban", from);
}

function tryMove(
  before: Layout,
  nowMs: number,
  step: Omit<RebalanceStep, "also" | "restarts">,
): RebalancePlan | string {
  const { move, resource, role } = step;
  const id = moveId(move);
  if (movesInForce(before.cib.root).some((one) => one.id === id && (one.endMs ?? Infinity) > nowMs))
    return `the constraint ${id} is in the way`;
  const constraint = moveConstraint({ ...move, endMs: null });
  const begun = withConstraint(constraint)(before.cib);
  const held = settledLayout(begun, nowMs);
  const after = settledLayout(withoutConstraint(id)(held.cib), nowMs);
  const harm = harmOf(before, held) ?? harmOf(before, after);
  if (harm !== null) return harm;
  if (!hasArrived(held.placements, step)) return "other resources keep it from moving there";
  if (relocations(held.placements, after.placements).length > 0)
    return "the move would not last without a constraint";
  const also = relocations(before.placements, after.placements).filter(
    (one) => one.resource !== resource || one.role !== role,
  );
  const restarts = planTransition(begun, nowMs, "none").actions.flatMap((one) =>
    one.task === "Restart" ? one.resource : [],
  );
  return { steps: [{ ...step, also, restarts }], skipped: [], after };
}

function harmOf(before: Layout, after: Layout): string | null {
  for (const [resource, was] of before.placements) {
    const is = after.placements.get(resource);
    for (const [id, nodes] of was.primitives)
      if ((is?.primitives.get(id)?.length ?? 0) < nodes.length) return `${id} would stay stopped`;
    if ((is?.promotedOn.length ?? 0) < was.promotedOn.length)
      return `${resource} would lose its primary`;
  }
  return vetoedPromotion(before.decision, after.decision);
}

/**
 * Describes a promotion in `after` that only a constraint allows. An agent vetoes a copy with a
 * negative score, or by giving it none while another has one.
 */
function vetoedPromotion({ state }: Decision, after: Decision): string | null {
  for (const { resource, to, role, promotion } of after.assignments) {
    const [term] = promotion?.terms ?? [];
    if (role !== "Promoted" || to === null || term?.source !== "promotion" || term.score >= 0)
      continue;
    const id = resource.replace(/:\d+$/, "");
    const isPromoted = state.resources.some(
      (one) => one.configId === id && one.role === "Promoted" && one.runningOn.includes(to),
    );
    const names = term.id.split(" ");
    if (!isPromoted && state.nodes.some(({ attributes }) => names.some((one) => one in attributes)))
      return `the agent has vetoed promoting ${id} on ${to}`;
  }
  return null;
}

function relocations(before: Placements, after: Placements): readonly Relocation[] {
  return ROLES.flatMap((role) =>
    [...before.keys()].flatMap((resource) => {
      const [was, is] = [placesOf(before, resource, role), placesOf(after, resource, role)];
      const gained = is.filter((node) => !was.includes(node));
      const left = was.filter((node) => !is.includes(node)).slice(0, gained.length);
      return left.map((from, at) => ({ resource, role, from, to: gained[at]! }));
    }),
  );
}

function hasArrived(placements: Placements, { resource, role, from, to }: Relocation): boolean {
  const places = placesOf(placements, resource, role);
  return places.includes(to) && !places.includes(from);
}

function placesOf(
  all: Placements,
  resource: ResourceId,
  role: MoveSpec["role"],
): readonly NodeName[] {
  const placement = all.get(resource);
  if (placement === undefined) return [];
  return role === "Promoted" ? placement.promotedOn : [...nodesOf(placement)];
}
