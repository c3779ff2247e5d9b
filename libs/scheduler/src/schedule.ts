/**
 * The scheduler takes a CIB and a time, and returns a transition graph, assignments and reasons. It
 * is pure: the same input gives byte-identical output.
 *
 * `schedule` runs the phases in order, on one `Cluster` object that is made for that call. The
 * rules reimplement Pacemaker's scheduler from descriptions of its behaviour.
 */
import type { Cib } from "@quorate/cib";
import { child } from "@quorate/cib";
import { type Steps, runAtOnce } from "@quorate/core";
import { applyAmendments, applyPreferences, avoidPinned } from "./actions/amendments.ts";
import { replanAwaitedStarts } from "./actions/awaited-starts.ts";
import { planActions } from "./actions/collective-actions.ts";
import { clearOrphanFailCounts, planDefinitionChanges } from "./actions/definition-changes.ts";
import { planFencingAndShutdown } from "./actions/fencing.ts";
import { planNotifications } from "./actions/notifications.ts";
import { planProbes } from "./actions/probes.ts";
import { assignAll } from "./assign/assign.ts";
import { addInternalColocations, applyCriteria } from "./assign/initial-scores.ts";
import { orderRemoteActions, disableGuestToContainerOrderings } from "./order/remote-orderings.ts";
import { readConstraints } from "./constraints/read-constraints.ts";
import type { Amendment } from "./model/amendment.ts";
import type { AssumedAttribute, Cluster } from "./model/cluster.ts";
import {
  type AbsentPrimary,
  banAbsentPrimaries,
  newAbsentPrimaries,
  unassignAbsentPrimaries,
} from "./order/absent-primaries.ts";
import { applyStoredOrderings, orderProbes } from "./order/apply-stored-orderings.ts";
import { addInternalOrderings } from "./order/internal-orderings.ts";
import { breakLoadLoops } from "./order/migration-deadlocks.ts";
import { blockFromStart, propagate } from "./order/propagate.ts";
import { settleStrandedProviders } from "./order/stranded-providers.ts";
import { reportState } from "./read/to-public-cluster-state.ts";
import { recordDevices } from "./read/history/device-digests.ts";
import { recordLocks } from "./read/shutdown-locks.ts";
import { type ReadOptions, readCluster, readClusterInSteps } from "./read/history/read-cluster.ts";
import { reportAssignments } from "./report/assignments.ts";
import { buildGraph } from "./report/graph.ts";
import { summarizeActions, summarizeFencing } from "./report/summary.ts";
import { watchUtilization } from "./report/utilization.ts";
import { collectWarnings } from "./report/warnings.ts";
import { WorkingState } from "./report/working-state.ts";
import type { ClusterState, Decision } from "./types.ts";
import { withAssumedStopped } from "./unplanned-stops.ts";

/** Returns the current cluster state without making a decision. */
export function readState(
  cib: Cib,
  nowMs: number,
  amendments: readonly Amendment[] = [],
): ClusterState {
  return reportState(readCluster(cib, nowMs, { amendments }).cluster);
}

export function* readStateInSteps(
  cib: Cib,
  nowMs: number,
  amendments: readonly Amendment[] = [],
): Steps<ClusterState> {
  return reportState((yield* readClusterInSteps(cib, nowMs, { amendments })).cluster);
}

/**
 * Computes a decision.
 *
 * @param nowMs Wall-clock time, used for date rules and failure timeouts.
 * @param ranked Selects the resources that get a list of candidate nodes. `acted` selects only the
 *   resources that have actions, which in a large cluster are very few. `none` selects none.
 */
export function schedule(
  cib: Cib,
  nowMs: number,
  ranked: "all" | "acted" | "none" = "all",
  variations: Variations = {},
): Decision {
  return decide(cib, nowMs, { ...variations, ranked, absent: [] });
}

export interface Variations extends ReadOptions {
  readonly assumed?: readonly AssumedAttribute[];
  /** Called between the phases. It may throw, to abandon a run that is no longer needed. */
  readonly checkpoint?: () => void;
}

interface RunOptions extends Variations {
  readonly ranked: "all" | "acted" | "none";
  readonly absent: readonly AbsentPrimary[];
}

/** Each repetition corrects one more pair of resource and node, so their number is bounded. */
function decide(cib: Cib, nowMs: number, options: RunOptions): Decision {
  const { ranked, amendments = [], assumed = [], absent } = options;
  const { checkpoint = (): void => {} } = options;
  const { cluster, histories } = runAtOnce(
    withCheckpoints(readClusterInSteps(cib, nowMs, options), checkpoint),
  );
  const state = reportState(cluster);
  applyAmendments(cluster, amendments);
  cluster.assumed.push(...assumed);
  checkpoint();

  readConstraints(cluster, child(child(cib.root, "configuration") ?? cib.root, "constraints"));
  applyCriteria(cluster);
  banAbsentPrimaries(cluster, absent);
  avoidPinned(cluster);
  applyPreferences(cluster, amendments);
  for (const resource of cluster.resources) addInternalColocations(cluster, resource);
  for (const resource of cluster.resources) addInternalOrderings(cluster, resource);
  checkpoint();
  planDefinitionChanges(cluster, histories);
  checkpoint();

  const configured = [...cluster.resources];
  const utilization = watchUtilization(cluster);
  assignAll(cluster);
  unassignAbsentPrimaries(cluster, absent);
  for (const check of cluster.deferred) check();
  checkpoint();

  replanAwaitedStarts(cluster);
  planProbes(cluster, histories);
  clearOrphanFailCounts(cluster);
  for (const resource of cluster.resources) planActions(cluster, resource);
  orderRemoteActions(cluster);
  planFencingAndShutdown(cluster);
  settleStrandedProviders(cluster);
  checkpoint();

  order(cluster);
  checkpoint();
  const more = newAbsentPrimaries(cluster, absent);
  if (more.length > 0) return decide(cib, nowMs, { ...options, absent: [...absent, ...more] });
  recordLocks(cluster);
  recordDevices(cluster);
  planNotifications(cluster);
  // Assignment may have sorted the resources. Restore the CIB order for the report.
  cluster.resources.splice(0, cluster.resources.length, ...configured);

  const { graph, stuck, stuckWarnings } = buildGraph(cluster);
  const actions = summarizeActions(cluster);
  return {
    state,
    assignments: reportAssignments(
      cluster,
      ranked === "all"
        ? null
        : new Set(ranked === "none" ? [] : actions.map(({ resource }) => resource)),
    ),
    utilization: utilization(),
    fencing: summarizeFencing(cluster),
    actions,
    graph: withAssumedStopped(graph, cluster, amendments),
    stuck,
    stuckWarnings,
    warnings: collectWarnings(cluster),
    working: new WorkingState(cluster),
  };
}

function* withCheckpoints<T>(steps: Steps<T>, checkpoint: () => void): Steps<T> {
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    checkpoint();
    yield;
  }
}

/** Applies the orderings. All actions must exist by now. */
function order(cluster: Cluster): void {
  applyStoredOrderings(cluster);
  blockFromStart(cluster);
  orderProbes(cluster);
  propagate(cluster);
  disableGuestToContainerOrderings(cluster);
  breakLoadLoops(cluster);
}
