/** Finds the copies whose planned actions are unsafe, and that must stop and start instead. */
import { type Amendment, type Decision, displayId, workingStateOf } from "@quorate/scheduler";
import { type Action, withPredecessors } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { earlyMigrations } from "./nested-guests.ts";
import type { Draft, Restriction } from "./rule.ts";

export function forcedRestarts(draft: Draft): readonly Restriction[] {
  const { decision } = draft;
  return [
    ...restartsWithoutPromotion(decision),
    ...circularMigrations(decision),
    ...abandonedMigrations(decision),
    ...earlyMigrations(draft),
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
