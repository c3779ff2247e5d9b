/**
 * Keeps a guest running after its migration has failed, and finds one that was migrated by hand.
 * Source: docs/reference/live-migration.md.
 */
import { INFINITY_SCORE } from "@quorate/cib";
import { INTERIM_META, type Interim, isProbe } from "@quorate/executor";
import { type Resource, leavesOf, workingStateOf } from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import { type FailedDeparture, placeKey } from "../../snapshot/facts.ts";
import type { Draft, Restriction, Ruling } from "./rule.ts";

/** Tells the agent that no other node may run the guest. Unlike the DC's marks, the agent sees it. */
const SOLE_COPY = { sole_copy: "true" };
/** The sources of the scores by which a rule or a failure bans a resource. */
const BANNING: ReadonlySet<string> = new Set(["location", "failcount", "ticket", "target-role"]);

/**
 * Bans a failed target until its pause ends. If the guest is then left without a node, it stays on
 * a source in standby, and is otherwise stopped and started.
 */
export function avoidFailedTargets(draft: Draft): readonly Restriction[] {
  return pausing(draft).flatMap((failure): readonly Restriction[] => {
    const { resource, node, targets, detail } = failure;
    const own = operationsOf(draft.decision.graph, resource);
    const target = own.find(({ task }) => task === "migrate_to")?.meta["migrate_target"];
    const ban = `${resource} has failed to migrate there`;
    if (target !== undefined)
      return targets.includes(target) ? [{ kind: "ban", resource, node: target, reason: ban }] : [];
    const isBanned = draft.restrictions.some(({ reason }) => reason === ban);
    if (!isBanned || !own.some(({ task }) => task === "stop")) return [];
    const instead = { resource, node, reason: detail, supersedes: ban };
    if (!mayStay(failure, draft)) return [{ kind: "stop", ...instead }];
    const refusal = {
      rule: "migration",
      task: "stop",
      resource,
      node,
      holders: [],
      detail,
    } as const;
    return [{ kind: "pin", ...instead, refusal }];
  });
}

/** The source is probed first: once the guest has gone from there, it can arrive nowhere later. */
export function followFailedMigrations(graph: Graph, draft: Draft): Ruling {
  const { failedDepartures } = draft.facts;
  const edges = failedDepartures.flatMap(({ resource, node }) => {
    const probes = operationsOf(graph, resource).filter(isProbe);
    const first = probes.find((one) => one.node === node)?.id;
    if (first === undefined) return [];
    return probes.flatMap(({ id }) => (id === first ? [] : { first, next: id }));
  });
  const marks = failedDepartures.flatMap(({ resource, onlyHolder }) =>
    operationsOf(graph, resource)
      .filter(
        ({ task, intervalMs, node }) => task === "monitor" && intervalMs > 0 && node === onlyHolder,
      )
      .map(({ id }) => ({ action: id, meta: SOLE_COPY })),
  );
  return { edges, marks, recheckAtMs: pausing(draft).map(({ retryAtMs }) => retryAtMs) };
}

/** A guest that its monitor has missed may have been migrated by hand. Probes follow its stop. */
export function searchVanishedGuests({ actions }: Graph, { facts, decision }: Draft): Ruling {
  if (facts.crashed.length === 0) return {};
  const { byId } = workingStateOf(decision);
  const vanished = new Set(
    facts.crashed.filter((one) => byId.get(one.resource)?.settings.allowMigrate).map(placeKey),
  );
  const marks = actions
    .filter(isOperation)
    .filter((one) => one.task === "stop" && vanished.has(placeKey(one)))
    .map(({ id }) => ({ action: id, meta: { [INTERIM_META]: "probes" satisfies Interim } }));
  return { marks };
}

function pausing({ facts, nowMs, unrestricted }: Draft): readonly FailedDeparture[] {
  return facts.failedDepartures.filter(({ resource, node, retryAtMs }) => {
    const copy = unrestricted.state.resources.find(({ id }) => id === resource);
    return nowMs < retryAtMs && copy?.runningOn.includes(node) === true;
  });
}

/** True if only a standby or a drain sends the guest away. */
function mayStay({ resource, node }: FailedDeparture, { unrestricted }: Draft): boolean {
  const guest = workingStateOf(unrestricted).byId.get(resource)!;
  const source = guest.runningOn.find(({ name }) => name === node)!;
  if (!source.standby || source.standbyOnFail || source.shutdown) return false;
  const runsThere = (primary: Resource): boolean =>
    leavesOf(primary).some(({ runningOn }) => runningOn.includes(source));
  return [guest, guest.parent ?? guest].every(
    ({ terms, thisWith }) =>
      terms
        .filter((one) => one.node === source.index && BANNING.has(one.term.source))
        .every(({ term }) => term.score > -INFINITY_SCORE) &&
      thisWith.every(({ score, primary }) => score < INFINITY_SCORE || runsThere(primary)),
  );
}

function operationsOf({ actions }: Graph, resource: string): readonly OperationAction[] {
  return actions.filter(isOperation).filter((one) => one.resource === resource);
}
