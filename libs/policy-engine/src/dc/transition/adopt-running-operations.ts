/**
 * Adapts a new transition graph to operations that are still running from earlier transitions.
 *
 * - If the graph contains a running operation, the new transition adopts the operation: its
 *   successors wait for the result.
 * - Any other running operation is left to finish. Actions for its resource, and for all resources
 *   tied to that resource by constraints, are held back because their state may be about to change.
 *   So are the resources that the graph orders after those, and the departure of the operation's
 *   node, which may have to stop the resource. A migration holds fewer: see `actionsAround`.
 * - All other actions proceed at once.
 */
import type { ResourceId } from "@quorate/core";
import {
  CONFIRMS_META,
  INTERIM_META,
  type Operation,
  changesState,
  isProbe,
} from "@quorate/executor";
import type { Action, ActionId, Graph } from "@quorate/transition";
import type { OpenOperation } from "./in-flight-operations.ts";
import {
  type Replica,
  configuredId,
  lastUnwatchedTransition,
  resourceIndex,
} from "@quorate/replica";
import { type Hold, holdBack } from "../../planning/graph/hold-back.ts";
import { actionsAround } from "../../planning/graph/migration-neighbours.ts";
import { postponedResources } from "../../planning/held-summary.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import { holdWhileBusy } from "../../planning/rules/departures.ts";

export interface Reconciled {
  readonly graph: Graph;
  readonly adopted: ReadonlyMap<ActionId, OpenOperation>;
  /** Running operations that are not part of the graph. */
  readonly left: readonly OpenOperation[];
  /** Top-level resources that get no actions until the operations in `left` have finished. */
  readonly held: ReadonlySet<ResourceId>;
}

const MIGRATION = ["migrate_source", "migrate_target"] as const;
const DISTINCTIVE = [...MIGRATION, CONFIRMS_META, INTERIM_META];

export function reconcile(
  graph: Graph,
  open: readonly OpenOperation[],
  replica: Replica,
): Reconciled {
  if (open.length === 0) return { graph, adopted: new Map(), left: [], held: new Set() };
  const all = adopt(graph, open, replica);
  const changing = all.left.filter(({ operation }) => decidesState(operation));
  const resourcesOf = (isMigration: boolean): readonly ResourceId[] =>
    changing.flatMap(({ operation: { task, resource } }) =>
      (task === "migrate_to") === isMigration ? resource : [],
    );
  const busy = changing.map(({ node }) => node);
  const holds = [
    { reason: "an operation still runs", resources: resourcesOf(false) },
    { reason: "a migration still runs", actions: actionsAround(graph, resourcesOf(true), replica) },
    holdWhileBusy(graph, busy),
    holdForDeletedProbes(graph, changing, replica),
  ];
  const { graph: rest, held: tied } = holdBack(graph, holds, {
    resources: replica,
    followers: "wait",
  });
  const waiting = [...resourcesOf(true), ...postponedResources(graph, rest)];
  const held = new Set([...tied, ...waiting.map((id) => topOf(replica, id))]);
  const { adopted, left } = rest === graph ? all : adopt(rest, open, replica);
  return { graph: rest, held, adopted, left };
}

/** True if the resource's state is not known until the operation has ended. */
export function decidesState(operation: Operation): boolean {
  return changesState(operation.task) || isProbe(operation);
}

/**
 * The probe of a deleted resource would find a copy that starts under its new name meanwhile. The
 * old name would then be stopped, and that copy would end unnoticed.
 */
function holdForDeletedProbes(
  { actions }: Graph,
  open: readonly OpenOperation[],
  replica: Replica,
): Hold {
  const configured = resourceIndex(replica).topOf;
  const probes = open.filter(
    ({ operation }) => isProbe(operation) && !configured.has(configuredId(operation.resource)),
  );
  const mayBeFound = (start: Action): boolean =>
    probes.some(({ node, operation }) => node === start.node && sameAgent(start, operation));
  return {
    reason: "the probe of a deleted resource still runs",
    actions: actions.filter((action) => action.task === "start" && mayBeFound(action)),
  };
}

function adopt(
  graph: Graph,
  open: readonly OpenOperation[],
  replica: Replica,
): Pick<Reconciled, "adopted" | "left"> {
  const adopted = new Map<ActionId, OpenOperation>();
  const left: OpenOperation[] = [];
  for (const one of open) {
    const action = graph.actions.find((other) => !adopted.has(other.id) && isSame(other, one));
    const mayAdopt =
      action !== undefined &&
      !isOutdatedProbe(one, replica) &&
      !comesAfterChange(graph, action, open);
    if (mayAdopt && !changesUnverified(graph, action)) adopted.set(action.id, one);
    else left.push(one);
  }
  return { adopted, left };
}

/** A probe that began in maintenance may have missed the last work by hand. */
function isOutdatedProbe({ node, operation }: OpenOperation, { notes }: Replica): boolean {
  const last = lastUnwatchedTransition(notes.rechecks, node, operation.resource);
  return isProbe(operation) && Number(operation.transitionKey.split(":")[1]) <= last;
}

/**
 * True if the graph probes the resource on a node where the action changes it. The plan then rests
 * on a state that no probe can verify before the action has ended.
 */
function changesUnverified({ actions }: Graph, { task, resource, node, meta }: Action): boolean {
  const nodes = [node, ...MIGRATION.map((name) => meta[name])];
  const isAffected = (one: Action): boolean =>
    one.resource === resource && nodes.includes(one.node);
  return changesState(task) && actions.some((one) => isProbe(one) && isAffected(one));
}

function isSame(action: Action, { node, operation }: OpenOperation): boolean {
  return (
    action.kind === "rsc" &&
    action.node === node &&
    action.resource === operation.resource &&
    action.task === operation.task &&
    action.intervalMs === operation.intervalMs &&
    action.targetRc === operation.targetRc &&
    DISTINCTIVE.every((name) => action.meta[name] === operation.meta[name]) &&
    (action.task !== "notify" || announcementOf(action) === announcementOf(operation)) &&
    sameAgent(action, operation) &&
    sameValues(action.parameters, operation.parameters)
  );
}

/** All notifications have the same task, but one cannot stand in for another. */
function announcementOf({ meta }: Action | Operation): string {
  const change = meta["notify_operation"];
  const names = ["type", "operation", `${change}_resource`, `${change}_uname`];
  return names.map((name) => meta[`notify_${name}`]).join();
}

function sameAgent({ agent }: Action, operation: Operation): boolean {
  const { class: kind, provider, type } = operation.agent;
  return agent?.class === kind && agent.provider === provider && agent.type === type;
}

function sameValues(
  a: Readonly<Record<string, string>>,
  b: Readonly<Record<string, string>>,
): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}

/**
 * True if the action is ordered after another operation that changes the same resource. Such an
 * action cannot be one that is already running: for example, a start that follows a stop is a new
 * start. For a start, a change of any other resource counts too, unless that change is running.
 */
function comesAfterChange(graph: Graph, action: Action, open: readonly OpenOperation[]): boolean {
  const seen = new Set<ActionId>();
  const conflicts = (earlier: Action): boolean =>
    earlier.resource === action.resource ||
    (action.task === "start" && !open.some((one) => isSame(earlier, one)));
  const isChanged = (id: ActionId): boolean => {
    if (seen.has(id)) return false;
    seen.add(id);
    const earlier = graph.actions[id]!;
    const changes = earlier.kind === "rsc" && changesState(earlier.task) && conflicts(earlier);
    return changes || earlier.after.some(isChanged);
  };
  return action.after.some(isChanged);
}
