/**
 * Completes a migration that has begun, whatever has changed since. The scheduler would stop the
 * guest on both nodes. Source: docs/reference/live-migration.md.
 */
import { INTERIM_META, type Interim, changesState, isProbe } from "@quorate/executor";
import { formerUses, usesOf } from "@quorate/interlock";
import { isUnconfirmed, lastOperationOf, resourceHistory } from "@quorate/replica";
import {
  type Node,
  type Resource,
  displayId,
  unplannedStops,
  workingStateOf,
} from "@quorate/scheduler";
import type { Action, Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import type { OpenMigration, Place } from "../../snapshot/facts.ts";
import { actionsAround } from "../graph/migration-neighbours.ts";
import { holdWhileBusy } from "./departures.ts";
import type { Draft, Restriction, Ruling } from "./rule.ts";

/** A migration whose next operation is `migrate_from` on the target, or the stop on the source. */
interface Unfinished extends OpenMigration {
  readonly task: "migrate_from" | "stop";
  /** The users on the source for which that stop must wait. */
  readonly users: readonly Resource[];
}

const INTERIM = { [INTERIM_META]: "decision" satisfies Interim };

/** Takes one step of each migration that the plan would disturb. The next plan does the rest. */
export function completeMigrations(graph: Graph, draft: Draft): Ruling {
  if (!draft.decision.state.haveQuorum) return {};
  const all = workingStateOf(draft.decision)
    .allResources.flatMap((guest) => unfinished(guest, draft))
    .filter(({ users }) => users.length === 0);
  const guests = all
    .filter((migration) => isDisturbed(migration, graph))
    .map(({ resource }) => resource);
  if (guests.length === 0) return {};
  const actions = actionsAround(graph, guests, draft.resources).filter(
    (action) => !isProbe(action),
  );
  const held = new Set([...guests, ...actions.map(({ resource }) => resource)]);
  const due = all.filter(({ resource }) => held.has(resource));
  const ends = due.flatMap(({ source, target }) => [source, target]);
  return {
    steps: due.map((migration) => nextStep(migration, draft)),
    holds: [{ reason: "a migration is being completed", actions }, holdWhileBusy(graph, ends)],
  };
}

/**
 * A guest that has arrived is left alone until the guests that use it, as in a group, have followed.
 * Its stop on the source would turn their migrations into restarts.
 */
export function pinsUntilFollowed(draft: Draft): readonly Restriction[] {
  const { decision } = draft;
  const leaves = (user: Resource, source: string): boolean =>
    decision.graph.actions.some(
      ({ task, resource, node }) => task === "stop" && resource === user.id && node === source,
    );
  const reason = "its users have yet to follow its migration";
  return workingStateOf(decision)
    .allResources.flatMap((guest) => unfinished(guest, draft))
    .filter(({ users, source }) => users.some((user) => user.mayMigrate && leaves(user, source)))
    .map(({ resource, target }) => ({
      kind: "pin",
      resource,
      node: target,
      reason,
      isInterim: true,
    }));
}

/** The scheduler counts a copy on the lost end too, and would stop the one that has survived. */
export function pinsOfSurvivors(draft: Draft): readonly Restriction[] {
  return survivors(draft).map(({ resource, node, lost }) => {
    const reason = `${lost}, the other end of its migration, must be fenced first`;
    return { kind: "pin", resource, node, reason };
  });
}

/** The fencing ends the pin. The guest's monitor waits, so that it can get its `sole_copy`. */
export function awaitLostEnds({ actions }: Graph, draft: Draft): Ruling {
  const all = survivors(draft);
  if (all.length === 0) return {};
  const marks = actions
    .filter(({ kind, node }) => kind === "fence" && all.some(({ lost }) => lost === node))
    .map(({ id }) => ({ action: id, meta: INTERIM }));
  const skipped = actions
    .filter(({ task, intervalMs }) => task === "monitor" && intervalMs > 0)
    .filter((monitor) => all.some(({ resource }) => resource === monitor.resource));
  return { marks, holds: [{ reason: "an end of its migration is lost", skipped }] };
}

/** Until a rebooted target has been probed, the scheduler takes the guest to run on its source. */
export function awaitUnknownTargets({ actions }: Graph, { cib, decision }: Draft): Ruling {
  const { byId } = workingStateOf(decision);
  const isTarget = ({ resource, node }: Place): boolean =>
    (byId.get(resource)?.runningOn ?? []).some(({ name }) => {
      const history = resourceHistory(cib, name, resource);
      const last = history === null ? undefined : lastOperationOf(history)?.attributes;
      return last?.["operation"] === "migrate_to" && last["migrate_target"] === node;
    });
  const probes = actions
    .filter(isOperation)
    .filter(
      (action) => isProbe(action) && byId.get(action.resource)?.settings.allowMigrate === true,
    );
  return { marks: probes.filter(isTarget).map(({ id }) => ({ action: id, meta: INTERIM })) };
}

function survivors({ facts, unrestricted }: Draft): readonly (Place & { readonly lost: string })[] {
  const isLost = (name: string): boolean =>
    unrestricted.fencing.some(({ op, node }) => op !== "on" && node === name);
  return facts.openMigrations.flatMap(({ resource, source, target }) => {
    if (isLost(source) === isLost(target)) return [];
    const [lost, node] = isLost(source) ? [source, target] : [target, source];
    const copy = unrestricted.state.resources.find(({ id }) => id === resource);
    return copy?.runningOn.includes(node) === true ? { resource, node, lost } : [];
  });
}

function unfinished(guest: Resource, draft: Draft): readonly Unfinished[] {
  const partial = guest.partialMigration ?? guest.abandonedMigration;
  const source = partial?.source ?? guest.danglingSources[0];
  const target = partial?.target ?? guest.runningOn[0];
  if (source === undefined || target === undefined || source === target) return [];
  const resource = displayId(guest);
  const { copies, unresponsive } = draft.facts;
  const isUsable = ({ name, online, unclean, maintenance }: Node): boolean =>
    online && !unclean && !maintenance && !unresponsive.some(({ node }) => node === name);
  const isHealthy =
    !guest.failed &&
    guest.runningOn.length === (partial === null ? 1 : 2) &&
    !copies.some((copy) => copy.resource === resource && (copy.doubt || isUnconfirmed(copy)));
  if (!guest.managed || guest.orphan || !isHealthy || ![source, target].every(isUsable)) return [];
  const users = partial === null ? usersOn(guest, source, draft) : [];
  const task = partial === null ? "stop" : "migrate_from";
  return [{ resource, source: source.name, target: target.name, task, users }];
}

function usersOn(
  guest: Resource,
  node: Node,
  { configuration, decision }: Draft,
): readonly Resource[] {
  const former = (formerUses(configuration).get(guest.configId) ?? []).filter(
    (use) => use.isBinding,
  );
  const users = [...usesOf(configuration, guest.configId), ...former].flatMap((use) => use.users);
  return workingStateOf(decision).allResources.filter(
    ({ configId, runningOn, danglingSources }) =>
      users.includes(configId) && [...runningOn, ...danglingSources].includes(node),
  );
}

/** True if the graph changes the guest in any other way than by finishing its migration. */
function isDisturbed({ resource, source, target, task }: Unfinished, { actions }: Graph): boolean {
  const changes = actions
    .filter(isOperation)
    .filter((action) => action.resource === resource && changesState(action.task))
    .map((action) => `${action.task} ${action.node}`);
  const [arrival, stop] = [`migrate_from ${target}`, `stop ${source}`];
  if (!changes.includes(task === "stop" ? stop : arrival)) return true;
  return changes.some((change) => change !== arrival && change !== stop);
}

function nextStep({ resource, source, target, task }: Unfinished, { decision }: Draft): Action {
  const { action } = unplannedStops(decision)(resource, task === "stop" ? source : target, task)!;
  const ends = task === "stop" ? {} : { migrate_source: source, migrate_target: target };
  const meta = { ...action.meta, ...ends, ...INTERIM };
  return { ...action, meta, reason: "a migration that has begun" };
}
