/**
 * Makes the plan obey rule 2 of the interlock: nothing stops under a user on the same node. A managed
 * user is stopped first. A resource under any other user is pinned.
 */
import { placeKey } from "../../snapshot/facts.ts";
import type { Conflict } from "../graph/user-orderings.ts";
import type { Draft, Restriction } from "./rule.ts";

export function pinsUnderUsers(draft: Draft): readonly Restriction[] {
  const { conflicts, upcoming } = draft.ordered;
  // Without `upcoming`, other users would stop for a step, and start again once it is refused
  const lasting = [
    ...conflicts.filter((one) => !canStop(one, draft)),
    ...upcoming.filter((one) => stays(one, draft)),
  ];
  const refused = new Set(draft.restrictions.flatMap(({ refusal }) => refusal ?? []).map(placeKey));
  const byStep = Map.groupBy(lasting, ({ step }) => step);
  const byCopy = new Map([...byStep].map((entry) => [placeKey(entry[0]), entry]));
  return [...byCopy.values()]
    .filter(([step]) => !refused.has(placeKey(step)))
    .map(([{ task, resource, node }, own]) => {
      const holders = own.map(({ user }) => user);
      const reason = `${holders[0]!.resource} uses it there, and cannot be stopped`;
      const refusal = { rule: "users", task, resource, node, holders } as const;
      return { kind: "pin", resource, node, reason, refusal };
    });
}

export function stopsOfUsers(draft: Draft): readonly Restriction[] {
  return draft.ordered.conflicts.filter((one) => canStop(one, draft)).map(stopOf);
}

function stays({ user, isManaged }: Conflict, { isPinned }: Draft): boolean {
  return !isManaged || isPinned(user);
}

/** False also if the scheduler has already been told to stop the user, and the conflict remains. */
function canStop(conflict: Conflict, draft: Draft): boolean {
  const stop = stopOf(conflict);
  const isDemanded = (one: Restriction): boolean =>
    one.kind === stop.kind && placeKey(one) === placeKey(stop);
  return !stays(conflict, draft) && !draft.restrictions.some(isDemanded);
}

function stopOf({ step, user: { resource, node, role } }: Conflict): Restriction {
  const verb = step.task === "stop" ? "stop" : "be demoted";
  const reason = `${step.resource} must ${verb} on ${step.node}`;
  const kind = role === "promoted" ? "demote" : "stop";
  return { kind, resource, node, reason, isProvisional: true };
}
