/**
 * Lets a guest migrate to a node on which its storage has yet to start. The scheduler would move the
 * source's instance of that clone, and so stop the guest. The instance stays for one transition instead.
 */
import { configuredId } from "@quorate/replica";
import { workingStateOf } from "@quorate/scheduler";
import { type Graph, withPredecessors } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import type { Place } from "../../snapshot/facts.ts";
import type { Draft, Restriction } from "./rule.ts";

/** If the pins do not make the migration possible, a stop of the guest replaces them. */
export function pinsForMigrations(draft: Draft): readonly Restriction[] {
  const { graph } = draft.decision;
  return evacuees(draft).flatMap((guest): readonly Restriction[] => {
    const own = graph.actions.filter(isOperation).filter((one) => one.resource === guest.resource);
    const has = (wanted: string): boolean => own.some(({ task }) => task === wanted);
    if (!has("stop") || has("migrate_to")) return [];
    const reason = `a guest has yet to migrate from ${guest.node}`;
    if (draft.restrictions.some((one) => one.reason === reason))
      return [{ kind: "stop", ...guest, reason: "it cannot migrate", supersedes: reason }];
    const starts = own.filter(({ task }) => task === "start");
    return stopsBefore(starts, graph)
      .filter((one) => one.node === guest.node && isPlainInstance(one, draft))
      .map(({ resource, node }) => ({ kind: "pin", resource, node, reason, isInterim: true }));
  });
}

/** Returns the healthy guests on nodes that are being emptied. */
function evacuees({ decision }: Draft): readonly Place[] {
  return workingStateOf(decision).resources.flatMap(
    ({ id, kind, mayMigrate, failed, runningOn }) => {
      if (kind !== "primitive" || !mayMigrate || failed || runningOn.length !== 1) return [];
      const { name, standby, shutdown, unclean } = runningOn[0]!;
      return (standby || shutdown) && !unclean ? { resource: id, node: name } : [];
    },
  );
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
