/**
 * Makes a guest in a group or clone migrate after the resources that it uses. The scheduler applies
 * an order on the parent only to the guest's start, as Pacemaker does, so it would arrive too early.
 */
import { type PossibleCopy, type Step, gainOf, usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import {
  type Amendment,
  type Decision,
  displayId,
  leavesOf,
  workingStateOf,
} from "@quorate/scheduler";
import { type Edge, type Graph, withEdges, withPredecessors } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { Draft, Ruling } from "./rule.ts";

export function orderNestedGuests(graph: Graph, draft: Draft): Ruling {
  return { edges: missingEdges(graph, draft) };
}

/** Returns a stop for each guest that cannot wait, because the used resource waits for the guest. */
export function earlyMigrations(draft: Draft): readonly Amendment[] {
  const { graph } = draft.ordered;
  const edges = missingEdges(graph, draft);
  if (edges.length === 0) return [];
  return [...withEdges(graph, edges).rejected].map(({ first, next }) => {
    const { resource, node } = graph.actions[next]!;
    const reason = `it cannot migrate after ${graph.actions[first]!.resource}`;
    return { kind: "stop", resource: resource!, node: node!, reason };
  });
}

function missingEdges({ actions }: Graph, { decision, configuration }: Draft): readonly Edge[] {
  const operations = actions.filter(isOperation);
  const migrations = operations.filter(({ task }) => task === "migrate_to");
  if (migrations.length === 0) return [];
  const tops = new Set(workingStateOf(decision).resources.map(({ id }) => id));
  return migrations
    .filter(({ resource }) => !tops.has(resource))
    .flatMap((migration) => {
      const guest = configuredId(migration.resource);
      const awaited = withPredecessors(actions, [migration]);
      const late = operations.filter(
        (one) =>
          !awaited.has(one.id) &&
          usesOf(configuration, configuredId(one.resource)).some(
            ({ role, users }) => role === gainOf(one)?.role && users.includes(guest),
          ) &&
          !isOtherPartner(decision, { migration, gain: gainOf(one)! }),
      );
      return late.map(({ id }) => ({ first: id, next: migration.id }));
    });
}

/**
 * Unless it is an instance without `interleave`, a guest needs only the instance on its own node.
 * True if the gain is on a third node, and the instance on the migration's target serves
 * throughout the transition.
 */
function isOtherPartner(
  decision: Decision,
  { migration, gain }: { readonly migration: Step; readonly gain: PossibleCopy },
): boolean {
  const target = gainOf(migration)!.node;
  if (gain.node === migration.node || gain.node === target) return false;
  const needsAll = workingStateOf(decision).resources.some(
    (top) =>
      top.clone?.interleave === false && leavesOf(top).map(displayId).includes(migration.resource),
  );
  const serves = decision.state.resources
    .filter((one) => one.anonymous && one.configId === gain.resource && !one.failed)
    .filter(({ role }) => gain.role === "started" || role === "Promoted")
    .some(({ runningOn }) => runningOn.includes(target));
  const isInterrupted = decision.graph.actions
    .filter(({ resource, node }) => resource === gain.resource && node === target)
    .some(({ task }) => task === "stop" || task === "demote");
  return !needsAll && serves && !isInterrupted;
}
