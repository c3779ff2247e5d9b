/**
 * Lets a guest migrate to a node on which its storage has yet to start. The scheduler would move
 * that clone's instance from a node that is being emptied, and so stop the guest. The instance
 * stays for one transition instead.
 */
import { configuredId } from "@quorate/replica";
import { workingStateOf } from "@quorate/scheduler";
import { type Graph, withPredecessors } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import type { Place } from "../../snapshot/facts.ts";
import { circularWaits } from "./nested-guests.ts";
import type { Draft, Restriction } from "./rule.ts";

/** If the pins do not make the migration possible, a stop of the guest replaces them. */
export function pinsForMigrations(draft: Draft): readonly Restriction[] {
  const { graph } = draft.decision;
  const emptied = workingStateOf(draft.decision)
    .nodes.filter(({ standby, shutdown, unclean }) => (standby || shutdown) && !unclean)
    .map(({ name }) => name);
  if (emptied.length === 0) return [];
  const waits = Map.groupBy(circularWaits(draft), ({ migration }) => migration.resource);
  const nested = Array.from(waits, ([resource, [one]]) => ({
    resource,
    node: one!.migration.node,
  }));
  const guests = [...healthyGuests(draft), ...nested.filter((one) => !isPlainInstance(one, draft))];
  return guests.flatMap((guest): readonly Restriction[] => {
    const unmet = (waits.get(guest.resource) ?? []).map(({ awaited }) => awaited);
    const own = graph.actions.filter(isOperation).filter((one) => one.resource === guest.resource);
    const has = (wanted: string): boolean => own.some(({ task }) => task === wanted);
    const isEvacuee = emptied.includes(guest.node);
    // Under the pins, a guest that need not leave may find no other node, and stay
    const isLeaving = isEvacuee
      ? has("stop")
      : startsElsewhere(guest, draft.unrestricted.graph).length > 0;
    if (unmet.length === 0 && (!isLeaving || has("migrate_to"))) return [];
    const subject = isEvacuee ? "a guest" : guest.resource;
    const reason = `${subject} has yet to migrate from ${guest.node}`;
    if (draft.restrictions.some((one) => one.reason === reason))
      return [{ kind: "stop", ...guest, reason: "it cannot migrate", supersedes: reason }];
    // Only its own migrations count against the deadline of a node that shuts down
    const mayWait = (node: string): boolean => node === guest.node || draft.mayPin(node);
    return stopsBefore([...startsElsewhere(guest, graph), ...unmet], graph)
      .filter(
        (one) => emptied.includes(one.node) && mayWait(one.node) && isPlainInstance(one, draft),
      )
      .map(({ resource, node }) => ({ kind: "pin", resource, node, reason, isInterim: true }));
  });
}

function healthyGuests({ decision }: Draft): readonly Place[] {
  return workingStateOf(decision).resources.flatMap(
    ({ id, kind, mayMigrate, failed, runningOn }) => {
      if (kind !== "primitive" || !mayMigrate || failed || runningOn.length !== 1) return [];
      const { name, unclean } = runningOn[0]!;
      return unclean ? [] : { resource: id, node: name };
    },
  );
}

function startsElsewhere({ resource, node }: Place, { actions }: Graph): OperationAction[] {
  return actions
    .filter(isOperation)
    .filter((one) => one.task === "start" && one.resource === resource && one.node !== node);
}

function stopsBefore(starts: readonly OperationAction[], { actions }: Graph): OperationAction[] {
  const awaited = withPredecessors(actions, starts);
  return actions.filter(isOperation).filter(({ id, task }) => task === "stop" && awaited.has(id));
}

function isPlainInstance({ resource, node }: Place, { decision }: Draft): boolean {
  return decision.state.resources.some(
    ({ configId, anonymous, role, failed, runningOn }) =>
      configId === configuredId(resource) &&
      runningOn.includes(node) &&
      anonymous &&
      role === "Started" &&
      !failed,
  );
}
