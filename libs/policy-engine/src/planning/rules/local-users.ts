/**
 * Makes the plan obey rule 2 of the interlock: nothing stops under a user on the same node. A
 * managed user is stopped first. A resource under any other user is pinned, unless it has crashed
 * and the user is only ordered after it.
 */
import { BLOCKS_META } from "@quorate/executor";
import { usesOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { fencesOnFailure, isOperation } from "../../io/action-to-operation.ts";
import { isColocatedUser } from "../../resource-state/related-resources.ts";
import { type ListedCopy, type Place, placeKey } from "../../snapshot/facts.ts";
import type { Conflict } from "../graph/user-orderings.ts";
import type { Draft, Restriction, Ruling } from "./rule.ts";

export function pinsUnderUsers(draft: Draft): readonly Restriction[] {
  const { conflicts, upcoming } = draft.ordered;
  // Without `upcoming`, other users would stop for a step, and start again once it is refused
  const lasting = [
    ...conflicts.filter((conflict) => !canStop(conflict, draft)),
    ...upcoming.filter((conflict) => stays(conflict, draft)),
  ].filter((conflict) => !isPassed(conflict, draft));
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
  return draft.ordered.conflicts.filter((conflict) => canStop(conflict, draft)).map(stopOf);
}

/** The user may make such a stop fail, and a fencing would end that user too. */
export function markStopsBesideUsers({ actions }: Graph, draft: Draft): Ruling {
  const passing = draft.ordered.conflicts.filter((conflict) => isPassed(conflict, draft));
  const stops = actions.filter(isOperation).filter(({ task }) => task === "stop");
  const demoted = draft.facts.copies.filter((copy) => hasUserOfPromotion(copy, stops, draft));
  const copies = new Set([...passing.map(({ step }) => step), ...demoted].map(placeKey));
  const marks = stops
    .filter((stop) => copies.has(placeKey(stop)))
    .map(({ id }) => ({ action: id, meta: { [BLOCKS_META]: "beside-user" } }));
  return { marks };
}

/** Once an earlier transition has demoted a crashed primary, its stop no longer has a conflict. */
function hasUserOfPromotion(
  { resource, node, crashedAs }: ListedCopy,
  stops: readonly Place[],
  { configuration, decision }: Draft,
): boolean {
  if (crashedAs !== "promoted") return false;
  const stopping = stops
    .filter((stop) => stop.node === node)
    .map((stop) => configuredId(stop.resource));
  const uses = usesOf(configuration, configuredId(resource)).filter(
    (use) => use.role === "promoted" && use.alternatives.length === 0,
  );
  return decision.state.resources
    .filter(({ configId, runningOn }) => runningOn.includes(node) && !stopping.includes(configId))
    .some((copy) =>
      uses.some(
        ({ users, userRole }) =>
          users.includes(copy.configId) && (userRole === "started" || copy.role === "Promoted"),
      ),
    );
}

/** True if the step recovers a crashed copy, and need not wait for the user. */
function isPassed({ step, user }: Conflict, { facts, configuration, decision }: Draft): boolean {
  if (!facts.copies.some((copy) => copy.crashedAs && placeKey(copy) === placeKey(step)))
    return false;
  if (step.task === "demote" && fencesOnFailure(step)) return false;
  const provider = configuredId(step.resource);
  const hasFailed = decision.state.resources.some(
    (copy) => copy.failed && copy.configId === provider && copy.runningOn.includes(step.node),
  );
  return hasFailed && !isColocatedUser(configuration, provider, configuredId(user.resource));
}

function stays({ user, isManaged }: Conflict, { isPinned }: Draft): boolean {
  return !isManaged || isPinned(user);
}

/** False also if the scheduler has already been told to stop the user, and the conflict remains. */
function canStop(conflict: Conflict, draft: Draft): boolean {
  const stop = stopOf(conflict);
  const isDemanded = (demand: Restriction): boolean =>
    demand.kind === stop.kind && placeKey(demand) === placeKey(stop);
  return !stays(conflict, draft) && !draft.restrictions.some(isDemanded);
}

function stopOf({ step, user: { resource, node, role } }: Conflict): Restriction {
  const verb = step.task === "stop" ? "stop" : "be demoted";
  const reason = `${step.resource} must ${verb} on ${step.node}`;
  const kind = role === "promoted" ? "demote" : "stop";
  return { kind, resource, node, reason, isProvisional: true };
}
