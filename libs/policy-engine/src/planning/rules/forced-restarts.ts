/** Finds the copies whose planned actions are unsafe, and that must stop and start instead. */
import type { XmlElement } from "@quorate/cib";
import { type PossibleCopy, type Step, gainOf, usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import {
  type Amendment,
  type Decision,
  displayId,
  leavesOf,
  workingStateOf,
} from "@quorate/scheduler";
import { type Action, withPredecessors } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { Draft, Restriction } from "./rule.ts";

export function forcedRestarts({ decision, configuration }: Draft): readonly Restriction[] {
  return [
    ...restartsWithoutPromotion(decision),
    ...circularMigrations(decision),
    ...abandonedMigrations(decision),
    ...earlyMigrations(decision, configuration),
  ].map((stop) => ({ ...stop, isProvisional: true }));
}

/**
 * If another order restarts a primary, the scheduler omits its promotion, as Pacemaker does. Its
 * users would start on an unpromoted instance. A restart that is demanded from the outset includes
 * it.
 */
function restartsWithoutPromotion({ actions, state, graph }: Decision): readonly Amendment[] {
  return actions.flatMap(({ task, role, resource: id, from: node, causes }): Amendment[] => {
    if (task !== "Restart" || role !== "Promoted" || node === null) return [];
    const copy = state.resources.find((one) => one.id === id);
    const resource = copy?.anonymous === true ? copy.configId : id;
    const tasks = graph.actions
      .filter((one) => isOperation(one) && one.resource === resource && one.node === node)
      .map((one) => one.task);
    if (!tasks.includes("demote") || tasks.includes("promote")) return [];
    return [{ kind: "stop", resource, node, reason: causes[0] ?? "its restart" }];
  });
}

/**
 * A guest migrates after its clone has started, and stops before that clone does. If an instance
 * moves, the graph therefore has a cycle, and could end between a demotion and the promotion.
 */
function circularMigrations({ graph: { actions } }: Decision): readonly Amendment[] {
  const waitsForItself = ({ id, after }: Action): boolean =>
    withPredecessors(
      actions,
      after.map((first) => actions[first]!),
    ).has(id);
  const reason = "its migration would wait for its own stop";
  return actions
    .filter(isOperation)
    .filter((one) => one.task === "migrate_to" && waitsForItself(one))
    .map(({ resource, node }) => ({ kind: "stop", resource, node, reason }));
}

/**
 * The order of a clone does not reach the migration of an instance, so it would arrive too early.
 */
function earlyMigrations(decision: Decision, configuration: XmlElement): readonly Amendment[] {
  const { state, graph } = decision;
  const operations = graph.actions.filter(isOperation);
  return operations
    .filter(({ task }) => task === "migrate_to")
    .flatMap((migration): readonly Amendment[] => {
      const { resource, node } = migration;
      const guest = configuredId(resource);
      const isInstance = !state.resources.some(({ id }) => id === guest);
      if (!isInstance) return [];
      const awaited = withPredecessors(graph.actions, [migration]);
      const late = operations.find(
        (one) =>
          !awaited.has(one.id) &&
          usesOf(configuration, configuredId(one.resource)).some(
            ({ role, users }) => role === gainOf(one)?.role && users.includes(guest),
          ) &&
          !isOtherPartner(decision, { migration, gain: gainOf(one)! }),
      );
      if (late === undefined) return [];
      const reason = `its migration would not wait for ${late.resource}`;
      return [{ kind: "stop", resource, node, reason }];
    });
}

/**
 * An interleaved guest needs only the instance on its own node. True if the gain is on a third
 * node, and the instance on the migration's target serves throughout the transition.
 */
function isOtherPartner(
  decision: Decision,
  { migration, gain }: { readonly migration: Step; readonly gain: PossibleCopy },
): boolean {
  const target = gainOf(migration)!.node;
  if (gain.node === migration.node || gain.node === target) return false;
  const isInterleaved = workingStateOf(decision).resources.some(
    (top) =>
      top.clone?.interleave === true && leavesOf(top).map(displayId).includes(migration.resource),
  );
  const serves = decision.state.resources
    .filter((one) => one.anonymous && one.configId === gain.resource && !one.failed)
    .filter(({ role }) => gain.role === "started" || role === "Promoted")
    .some(({ runningOn }) => runningOn.includes(target));
  const isInterrupted = decision.graph.actions
    .filter(({ resource, node }) => resource === gain.resource && node === target)
    .some(({ task }) => task === "stop" || task === "demote");
  return isInterleaved && serves && !isInterrupted;
}

/**
 * If an order turns a half-finished migration into a stop and a start, the scheduler stops only the
 * source. The guest already runs on the target, and would lose the resources that it uses.
 */
function abandonedMigrations(decision: Decision): readonly Amendment[] {
  return workingStateOf(decision).allResources.flatMap((guest): readonly Amendment[] => {
    if (guest.partialMigration === null) return [];
    const { source, target } = guest.partialMigration;
    const resource = displayId(guest);
    const has = (task: string, node: string): boolean =>
      decision.graph.actions
        .filter(isOperation)
        .some((one) => one.resource === resource && one.task === task && one.node === node);
    const node = target.name;
    if (!has("stop", source.name) || has("migrate_from", node) || has("stop", node)) return [];
    return [{ kind: "stop", resource, node, reason: "its migration cannot be completed" }];
  });
}
