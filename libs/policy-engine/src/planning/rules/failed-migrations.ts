/**
 * Keeps a guest running after its migration has failed, and finds one that was migrated by hand.
 * Source: docs/reference/live-migration.md.
 */
import { INFINITY_SCORE, leasedMoves } from "@quorate/cib";
import { INTERIM_META, type Interim, MIGRATABLE_META, isProbe } from "@quorate/executor";
import { usesOf } from "@quorate/interlock";
import { type Amendment, type Resource, leavesOf, workingStateOf } from "@quorate/scheduler";
import type { Graph } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";
import type { FailedDeparture, Place } from "../../snapshot/facts.ts";
import type { Draft, Restriction, Ruling, Snapshot } from "./rule.ts";

/** Tells the agent that no other node may run the guest. Unlike the DC's marks, the agent sees it. */
const SOLE_COPY = { sole_copy: "true" };
/** The sources of the scores by which a rule or a failure bans a resource. */
const BANNING: ReadonlySet<string> = new Set(["location", "failcount", "ticket", "target-role"]);

/**
 * Bans a failed target until its pause ends. If the guest is then left without a node, it stays on
 * its source if it may, and is otherwise stopped and started.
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
    if (!isBanned || !own.some((action) => action.task === "stop" && action.node === node))
      return [];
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
    const first = probes.find((probe) => probe.node === node)?.id;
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

/** A guest that its monitor has missed may have been migrated by hand. Probes follow its end. */
export function searchVanishedGuests({ actions }: Graph, { facts, decision }: Draft): Ruling {
  const { byId } = workingStateOf(decision);
  const isGuest = ({ resource }: Place): boolean =>
    byId.get(resource)?.settings.allowMigrate === true;
  const labels = actions
    .filter(isOperation)
    .filter((action) => (action.task === "start" || action.intervalMs > 0) && isGuest(action))
    .map(({ id }) => ({ action: id, meta: { [MIGRATABLE_META]: "true" } }));
  const ends = facts.copies
    .filter((copy) => copy.crashedAs && isGuest(copy))
    .flatMap(({ resource, node }) =>
      actions
        .filter((action) => action.node === node)
        .filter(
          (action) =>
            action.kind === "fence" || (action.task === "stop" && action.resource === resource),
        )
        .map(({ id }) => ({ action: id, meta: { [INTERIM_META]: "probes" satisfies Interim } })),
    );
  return { marks: [...labels, ...ends] };
}

/** A guest keeps its stickiness during the search, as any resource does during its recovery. */
export function preferCrashSites({ facts }: Snapshot): readonly Amendment[] {
  return facts.crashedGuests.map((place) => ({
    ...place,
    kind: "stick",
    reason: "it ran there until it crashed",
  }));
}

function pausing({ facts, nowMs, unrestricted }: Draft): readonly FailedDeparture[] {
  return facts.failedDepartures.filter(({ resource, node, retryAtMs }) => {
    const copy = unrestricted.state.resources.find(({ id }) => id === resource);
    return nowMs < retryAtMs && copy?.runningOn.includes(node) === true;
  });
}

/** True if only a standby or a waiting move sends the guest away, and it can stay at no cost. */
function mayStay({ resource, node }: FailedDeparture, draft: Draft): boolean {
  const { byId, allResources } = workingStateOf(draft.unrestricted);
  const guest = byId.get(resource)!;
  const source = guest.runningOn.find(({ name }) => name === node)!;
  const move = leasedMoves(draft.cib.root).find(
    (lease) => lease.kind === "ban" && lease.resource === resource && lease.node === node,
  );
  if ((!source.standby && move === undefined) || source.standbyOnFail || source.shutdown)
    return false;
  const isThere = ({ runningOn }: Resource): boolean => runningOn.includes(source);
  const isUsed = ({ configId }: Resource): boolean =>
    usesOf(draft.configuration, configId).some(({ users }) => users.includes(guest.configId));
  if (allResources.some((other) => other.failed && isThere(other) && isUsed(other))) return false;
  const owners = [guest, guest.parent ?? guest];
  const isBanned = owners
    .flatMap(({ terms }) => terms)
    .filter((score) => score.node === source.index && BANNING.has(score.term.source))
    .some(({ term }) => term.score <= -INFINITY_SCORE && term.id !== move?.id);
  // A partner that has left, or was stopped for the migration, cannot start on that node
  const partners = owners
    .flatMap(({ thisWith, withThis }) => [...thisWith, ...withThis])
    .flatMap(({ score, primary, dependent }) =>
      score < INFINITY_SCORE ? [] : [primary, dependent],
    )
    .map(leavesOf)
    .filter((leaves) => leaves.some(({ assigned }) => assigned !== null));
  return (
    !isBanned && partners.every((leaves) => leaves.some((leaf) => isThere(leaf) && !leaf.failed))
  );
}

function operationsOf({ actions }: Graph, resource: string): readonly OperationAction[] {
  return actions.filter(isOperation).filter((action) => action.resource === resource);
}
