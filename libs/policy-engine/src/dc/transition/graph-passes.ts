/**
 * Fits a plan to the work in progress and the ledger, as they are when the DC begins to execute it.
 * docs/architecture.md shows the same list, and a test keeps the two equal.
 */
import type { Refusal } from "@quorate/interlock";
import type { OperationAction } from "../../io/action-to-operation.ts";
import type { DecisionInBrief } from "../../io/effects.ts";
import { LedgerAbsence } from "../../resource-state/ledger-absence.ts";
import type { Place } from "../../snapshot/facts.ts";
import { asScheduled } from "../../snapshot/with-deleted.ts";
import { withoutNeedlessFencing } from "../fencing/fencing-dependencies.ts";
import { withImpliedUnfencing } from "../fencing/implied-unfencing.ts";
import { type Reconciled, decidesState, reconcile } from "./adopt-running-operations.ts";
import { type DiskContext, withDiskGrants } from "./disk-starts.ts";
import type { OpenOperation } from "./in-flight-operations.ts";
import { withLostUsersFenced } from "./lost-users.ts";
import { withoutOptionalFencingWaits } from "../../planning/graph/optional-orders.ts";
import { type PendingNotifications, withoutLateNotices } from "./pending-notifications.ts";
import type { HeldPlan } from "../../planning/graph/hold-back.ts";
import type { HolderProbes } from "./holder-probes.ts";
import { withOperationMarks } from "./operation-marks.ts";
import { withProviderMarks } from "./provider-marks.ts";
import { withRecordedDisks } from "./recorded-disks.ts";
import { withProbesFirst } from "./unverified-states.ts";

export interface AdaptedPlan extends Reconciled {
  readonly refusals: readonly Refusal[];
  readonly heldProbes: readonly OperationAction[];
}

export interface PassContext extends DiskContext {
  readonly probes: HolderProbes;
  /** The operations of earlier transitions that the scheduler took to be in progress. */
  readonly open: readonly OpenOperation[];
  /** The operations in `open` that ended while the scheduler was running. */
  readonly ended: readonly OpenOperation[];
  readonly pendingNotifications: PendingNotifications;
  /** The places that are probed because of a look's finding. */
  readonly found?: readonly Place[];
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
 * The order matters. Holding actions back renumbers them, so it precedes the adoption, which
 * records action ids. The last pass changes `pendingNotifications`, so it runs only for a decision
 * that is not outdated.
 */
export const GRAPH_PASSES: readonly GraphPass[] = [
  {
    name: "adjust the waits for fencing",
    reason:
      "The scheduler orders every start after every fencing. A start does not wait for a node " +
      "on which the ledger shows the resource inactive, and fencings run in parallel unless " +
      "`concurrent-fencing` is false, so one hung device does not block all recovery. A stop " +
      "waits for a node on which a user was starting, which only the ledger shows.",
    apply(plan, context) {
      const { replica, grants } = context;
      const absence = new LedgerAbsence(replica, grants.holders);
      const needed = withoutNeedlessFencing(plan.graph, replica, absence);
      const graph = withoutOptionalFencingWaits(needed, replica, absence);
      return { ...plan, graph: withLostUsersFenced(graph, context) };
    },
  },
  {
    name: "add implied unfencing",
    reason: "A fence agent may need unfencing although the CIB does not say so.",
    apply: (plan, { replica }) => ({ ...plan, graph: withImpliedUnfencing(plan.graph, replica) }),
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
    name: "grant disks",
    reason:
      "Two resources may name one file system. A start may mount only the one that it is " +
      "granted, and waits while another resource has it. Starts and probes are told which one " +
      "their resource has last had.",
    apply(plan, context) {
      const graph = withRecordedDisks(plan.graph, context.replica);
      return withHold(plan, withDiskGrants({ ...plan, graph }, context));
    },
  },
  {
    name: "mark operations in doubt",
    reason:
      "An executor must know whether the ledger has a holder, and a stop carries the " +
      "conditions under which its failure fences no node.",
    apply: (plan, { replica, grants, found = [] }) => ({
      ...plan,
      graph: withProviderMarks(withOperationMarks(plan.graph, replica, grants), replica, found),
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
        (left) => ended.includes(left) && decidesState(left.operation),
      );
      if (outdatedBy !== undefined) return { outdatedBy };
      return withHold(plan, fitted);
    },
  },
  {
    name: "carry notifications over",
    reason:
      "An aborted transition must not lose its post-notifications: a database replica that " +
      "misses a promotion would follow no primary. An adopted operation is not announced again.",
    apply(plan, { replica, pendingNotifications }) {
      const graph = withoutLateNotices(plan, asScheduled(replica));
      return { ...plan, graph: pendingNotifications.addTo({ ...plan, graph }) };
    },
  },
];

/** Applies the passes in order, and stops at one that finds the decision outdated. */
export function applyGraphPasses(
  { graph, held, refusals = [], heldProbes = [] }: DecisionInBrief,
  context: PassContext,
): Outdated | AdaptedPlan {
  let plan: AdaptedPlan = {
    graph,
    adopted: new Map(),
    left: [],
    held: new Set(held),
    refusals,
    heldProbes,
  };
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
