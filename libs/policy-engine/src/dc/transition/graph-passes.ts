/**
 * The changes that the DC makes to the scheduler's graph before executing it. The scheduler decides
 * from the CIB alone, as Pacemaker's does; these passes add what only the DC knows.
 * docs/architecture.md shows the same list, and a test keeps the two equal.
 */
import type { Refusal } from "@quorate/interlock";
import type { Graph } from "@quorate/transition";
import { withCloneCompletion } from "../../planning/clone-completion.ts";
import { LedgerAbsence } from "../../resource-state/ledger-absence.ts";
import { asScheduled } from "../../snapshot/with-deleted.ts";
import { withoutNeedlessFencing } from "../fencing/fencing-dependencies.ts";
import { withImpliedUnfencing } from "../fencing/implied-unfencing.ts";
import { type Reconciled, decidesState, reconcile } from "./adopt-running-operations.ts";
import { type DiskContext, withDiskGrants } from "./disk-starts.ts";
import type { OpenOperation } from "./in-flight-operations.ts";
import { withLostUsersFenced } from "./lost-users.ts";
import { withoutTargetsLeaving } from "./migration-targets.ts";
import { withoutOptionalFencingWaits } from "./optional-orders.ts";
import { type PendingNotifications, withoutLateNotices } from "./pending-notifications.ts";
import type { HeldPlan } from "./hold-back.ts";
import type { HolderProbes } from "./holder-probes.ts";
import { type HolderContext, withoutBlockedStarts } from "./unreachable-holders.ts";
import { withoutWaitingSuccessors } from "./successor-wait.ts";
import { withOperationMarks } from "./operation-marks.ts";
import { withProbesFirst } from "./unverified-states.ts";

export interface AdaptedPlan extends Reconciled {
  readonly refusals: readonly Refusal[];
}

export interface PassContext extends HolderContext, DiskContext {
  readonly probes: HolderProbes;
  /** The operations of earlier transitions that the scheduler took to be in progress. */
  readonly open: readonly OpenOperation[];
  /** The operations in `open` that ended while the scheduler was running. */
  readonly ended: readonly OpenOperation[];
  /** Removes the actions that must wait for unresponsive nodes. */
  readonly restrict: (graph: Graph) => HeldPlan;
  readonly pendingNotifications: PendingNotifications;
}

/** The decision assumed that this operation was still running, so it must not be executed. */
export interface Outdated {
  readonly outdatedBy: OpenOperation;
}

export interface GraphPass {
  readonly name: string;
  readonly reason: string;
  readonly apply: (plan: AdaptedPlan, context: PassContext) => Outdated | AdaptedPlan;
}

/**
 * The order matters. The waits for fencing are judged once the starts of clones are complete.
 * Holding actions back renumbers them, so it precedes the adoption, which records action ids. The
 * last pass changes `pendingNotifications`, so it runs only for a decision that is not outdated.
 */
export const GRAPH_PASSES: readonly GraphPass[] = [
  {
    name: "complete the start of a clone",
    reason:
      "If a member of a cloned group cannot start, the scheduler does not wait for the others. " +
      "A dependent would start before its disk.",
    apply: (plan, { replica }) => ({
      ...plan,
      graph: withCloneCompletion(plan.graph, "start", replica),
    }),
  },
  {
    name: "drop needless waits for fencing",
    reason:
      "The scheduler orders every start after every fencing. A start does not wait for a node " +
      "on which the ledger shows the resource inactive, and fencings run in parallel unless " +
      "`concurrent-fencing` is false, so one hung device does not block all recovery.",
    apply(plan, { replica, grants }) {
      const absence = new LedgerAbsence(replica, grants.holders);
      const graph = withoutNeedlessFencing(plan.graph, replica, absence);
      return { ...plan, graph: withoutOptionalFencingWaits(graph, replica, absence) };
    },
  },
  {
    name: "wait for lost users",
    reason: "Only the ledger shows a dependent that was starting when its node was lost.",
    apply: (plan, context) => ({ ...plan, graph: withLostUsersFenced(plan.graph, context) }),
  },
  {
    name: "add implied unfencing",
    reason: "A fence agent may need unfencing although the CIB does not say so.",
    apply: (plan, { replica }) => ({ ...plan, graph: withImpliedUnfencing(plan.graph, replica) }),
  },
  {
    name: "complete the stop of a clone",
    reason:
      "If a member of a cloned group cannot stop, the scheduler does not wait for the others. " +
      "A disk underneath would fail to stop.",
    apply: (plan, { replica }) => ({
      ...plan,
      graph: withCloneCompletion(plan.graph, "stop", asScheduled(replica)),
    }),
  },
  {
    name: "hold back the successors of deleted resources",
    reason:
      "A new resource may be a deleted one under a new name. It is neither probed nor started " +
      "until the deleted one has stopped.",
    apply: (plan, { replica }) => withHold(plan, withoutWaitingSuccessors(plan.graph, replica)),
  },
  {
    name: "wait for probes",
    reason:
      "The scheduler assumes the result of every probe. A resource, and all that constraints tie " +
      "to it, is left alone until its probes have confirmed that assumption.",
    apply: (plan, { replica, probes }) => ({
      ...plan,
      graph: probes.besideProbes(plan.graph, (rest) => withProbesFirst(rest, asScheduled(replica))),
    }),
  },
  {
    name: "keep the target of a migration",
    reason:
      "A node must not leave while a guest may still arrive there. Its history shows the guest " +
      "only later.",
    apply: (plan, { replica, grants }) => ({
      ...plan,
      graph: withoutTargetsLeaving(plan.graph, grants, replica),
    }),
  },
  {
    name: "grant disks",
    reason:
      "Two resources may name one file system. A start may mount only the one that it is " +
      "granted, and waits while another resource has it.",
    apply: (plan, context) => withHold(plan, withDiskGrants(plan.graph, context)),
  },
  {
    name: "hold back actions for unresponsive nodes",
    reason: "The rest of the cluster keeps working while the DC waits for a paused node.",
    apply: (plan, { restrict }) => withHold(plan, restrict(plan.graph)),
  },
  {
    name: "hold back starts for unreachable holders",
    reason: "A start that the interlock refuses after its stop would leave the service down.",
    apply: (plan, context) => withHold(plan, withoutBlockedStarts(plan.graph, context)),
  },
  {
    name: "mark operations in doubt",
    reason:
      "An executor must know whether the ledger has a holder, and the stop of a rejected or merely " +
      "possible copy must not get its node fenced.",
    apply: (plan, { replica, probes }) => ({
      ...plan,
      graph: withOperationMarks(plan.graph, replica, (one) => probes.isUnconfirmed(one)),
    }),
  },
  {
    name: "adopt running operations",
    reason:
      "A new transition does not wait for the previous one. It takes over the running " +
      "operations that it contains, and holds back the resources that the others are changing. " +
      "If one of those others has just ended, the DC schedules again.",
    apply(plan, { replica, open, ended }) {
      const fitted = reconcile(plan.graph, open, asScheduled(replica));
      const outdatedBy = fitted.left.find(
        (one) => ended.includes(one) && decidesState(one.operation),
      );
      if (outdatedBy !== undefined) return { outdatedBy };
      return withHold(plan, fitted);
    },
  },
  {
    name: "drop late notifications",
    reason:
      "An agent would take the pre-notification of an adopted operation as the announcement " +
      "of another one.",
    apply: (plan, { replica }) => ({
      ...plan,
      graph: withoutLateNotices(plan, asScheduled(replica)),
    }),
  },
  {
    name: "add pending notifications",
    reason:
      "An aborted transition must not lose its post-notifications: a database replica that " +
      "misses a promotion would follow no primary.",
    apply: (plan, context) => ({ ...plan, graph: context.pendingNotifications.addTo(plan) }),
  },
];

/** Applies the passes in order, and stops at one that finds the decision outdated. */
export function applyGraphPasses(graph: Graph, context: PassContext): Outdated | AdaptedPlan {
  let plan: AdaptedPlan = { graph, adopted: new Map(), left: [], held: new Set(), refusals: [] };
  for (const { apply } of GRAPH_PASSES) {
    const next = apply(plan, context);
    if ("outdatedBy" in next) return next;
    plan = next;
  }
  return plan;
}

function withHold(plan: AdaptedPlan, rest: HeldPlan & Partial<AdaptedPlan>): AdaptedPlan {
  const refusals = [...plan.refusals, ...(rest.refusals ?? [])];
  return { ...plan, ...rest, refusals, held: new Set([...plan.held, ...rest.held]) };
}
