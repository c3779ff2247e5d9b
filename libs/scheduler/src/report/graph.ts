/**
 * Builds the transition graph from the required, runnable actions and their orderings (see
 * libs/scheduler/rules/3-actions.md G).
 */
import type { Action, ActionKind, Graph } from "@quorate/transition";
import { actionKey, blankAction } from "../actions/find-or-create-action.ts";
import { ORDER } from "../model/action.ts";
import { stopsUnpinnedCopy } from "../actions/amendments.ts";
import type { Cluster } from "../model/cluster.ts";
import { nodeContext } from "../model/cluster.ts";
import type { Node, Ordering, PlannedAction, Resource } from "../model/working-types.ts";
import type { StuckWarning } from "../types.ts";
import { cloneOf, displayId, mayChange } from "../model/resource.ts";
import { viewOf } from "../order/collective-action-flags.ts";
import { resourceParameters } from "../read/operations.ts";
import { explainAction } from "./action-reasons.ts";
import { NotifyMeta } from "./notify-meta.ts";
import { downedBy, routerOf } from "./remote-action-routing.ts";

/** Actions the DC performs itself. */
const DC_TASKS: ReadonlySet<string> = new Set(["do_shutdown", "clear_failcount", "lrm_delete"]);

/**
 * Builds the transition graph. `stuck` lists the actions that wait for an action that will never
 * run. Stuck actions are not in the graph, and their ids continue after the graph's last id.
 */
export function buildGraph(cluster: Cluster): {
  readonly graph: Graph;
  readonly stuck: readonly Action[];
  readonly stuckWarnings: readonly StuckWarning[];
} {
  const { possible, stuck, stuckWarnings } = withoutStuck(
    emissionOrder(cluster).filter((action) => isEmitted(action)),
  );
  for (const { text } of stuckWarnings) cluster.warnings.push(text);
  const emitted = [...possible, ...stuck];
  const ids = new Map(emitted.map((action, id) => [action, id]));
  const notifyMeta = new NotifyMeta(cluster);
  const actions = emitted.map((action, id): Action => {
    const after = new Set<number>();
    for (const ordering of merged(action.inputs)) {
      const first = ids.get(ordering.first);
      if (first !== undefined && first !== id && isKept(ordering)) after.add(first);
    }
    return describe(cluster, action, {
      id,
      notifyMeta,
      after: [...after].toSorted((a, b) => a - b),
    });
  });
  const { batchLimit, nodeActionLimit, migrationLimit } = cluster.options;
  const graph = {
    actions: actions.slice(0, possible.length),
    batchLimit,
    ...(nodeActionLimit === 0 ? {} : { nodeActionLimit }),
    ...(migrationLimit === 0 ? {} : { migrationLimit }),
    recheckAtMs: cluster.recheckAtMs,
  };
  return { graph, stuck: actions.slice(possible.length), stuckWarnings };
}

/**
 * Splits the actions into those that can run (`possible`) and those that wait, directly or
 * indirectly, for an action that will never run (`stuck`). Warns about each stuck action
 * that is not a pseudo action.
 */
function withoutStuck(emitted: readonly PlannedAction[]): {
  readonly possible: readonly PlannedAction[];
  readonly stuck: readonly PlannedAction[];
  readonly stuckWarnings: readonly StuckWarning[];
} {
  const stuckWarnings: StuckWarning[] = [];
  const left = new Set(emitted);
  const unsatisfiableInput = ({ inputs }: PlannedAction): Ordering | undefined =>
    merged(inputs).find(
      (ordering) =>
        !left.has(ordering.first) &&
        isKept(ordering) &&
        !(ordering.first.optional && !ordering.first.printed),
    );
  for (let found = true; found;) {
    found = false;
    for (const action of left) {
      const ordering = unsatisfiableInput(action);
      if (ordering === undefined) continue;
      left.delete(action);
      found = true;
      if (!action.pseudo)
        stuckWarnings.push({
          key: action.key,
          text: `${action.key} on ${action.node?.name ?? ""} is left out: it waits for ${ordering.first.key}, which cannot be done`,
        });
    }
  }
  return {
    possible: emitted.filter((action) => left.has(action)),
    stuck: emitted.filter((action) => !left.has(action)),
    stuckWarnings,
  };
}

/**
 * Returns all actions in graph order: by resource, with members before their parent, then node
 * actions.
 */
function emissionOrder(cluster: Cluster): PlannedAction[] {
  const ordered: PlannedAction[] = [];
  const collect = (resource: Resource): void => {
    for (const child of resource.children) collect(child);
    for (const action of resource.actions) ordered.push(action);
  };
  for (const resource of cluster.resources) collect(resource);
  for (const action of cluster.actions.all) if (action.resource === null) ordered.push(action);
  return ordered;
}

function isEmitted(action: PlannedAction): boolean {
  const { resource, node } = action;
  if (resource?.kind === "clone" || resource?.kind === "bundle") viewOf(resource, action, null);
  if (!action.runnable || (action.optional && !action.printed)) return false;
  if (
    resource !== null &&
    !mayChange(resource) &&
    !stopsUnpinnedCopy(action) &&
    action.task !== "monitor" &&
    action.intervalMs === 0
  )
    return false;
  if (action.pseudo || action.task === "stonith" || action.task === "do_shutdown") return true;
  if (node === null) return false;
  return (
    action.onDc || (node.kind === "guest" && !node.requiresReset) || (node.online && !node.unclean)
  );
}

/** Merges orderings between the same two actions into one with the combined flags. */
export function merged(inputs: readonly Ordering[]): Ordering[] {
  const byFirst = new Map<PlannedAction, Ordering>();
  for (const { first, next, flags } of inputs) {
    if (flags === 0) continue;
    const same = byFirst.get(first);
    if (same === undefined) byFirst.set(first, { first, next, flags, made: flags });
    else same.flags |= flags;
  }
  return [...byFirst.values()];
}

/** True if the ordering becomes an edge in the graph (see libs/scheduler/rules/3-actions.md G4). */
export function isKept({ first, next, flags }: Ordering): boolean {
  const weak = ORDER.optional | ORDER.printFirst | ORDER.printThen;
  if (!first.runnable && (flags & ~weak) === 0) return false;
  if (!first.runnable && (flags & (ORDER.oneOrMore | ORDER.impliesFirstMigratable)) !== 0)
    return false;
  if ((flags & ORDER.notMigrating) !== 0 && first.migratable) return false;
  if (flags === ORDER.optional && first.migratable && first.key.endsWith("_stop_0")) return false;
  if (flags === ORDER.load)
    return next.task === "migrate_to"
      ? first.node === next.resource?.assigned
      : first.node === next.node && !first.optional;
  if (flags === ORDER.antiColocation)
    return (
      !first.optional && (first.node === null || next.node === null || first.node === next.node)
    );
  return true;
}

/** Describes a stop or monitor that the decision does not contain. It waits for no other action. */
export function unplannedAction(
  cluster: Cluster,
  call: { resource: Resource; node: Node; task: string; intervalMs?: number; targetRc?: number },
): Action {
  const { resource, node, task, intervalMs = 0, targetRc = null } = call;
  const key = actionKey(resource, task, intervalMs);
  const action = blankAction(cluster, { resource, node, task, key, intervalMs, optional: false });
  action.targetRc = targetRc;
  action.reason = "a failed probe";
  return describe(cluster, action, { id: 0, after: [], notifyMeta: null });
}

interface Emission {
  readonly id: number;
  readonly after: readonly number[];
  readonly notifyMeta: NotifyMeta | null;
}

function describe(
  cluster: Cluster,
  action: PlannedAction,
  { id, after, notifyMeta }: Emission,
): Action {
  const { resource, node } = action;
  const kind = kindOf(action);
  const real = kind === "rsc" && resource !== null;
  const router = kind === "rsc" ? routerOf(action) : null,
    downed = downedBy(cluster, action);
  return {
    id,
    kind,
    task: kind === "fence" ? (action.extraMeta?.get("stonith_action") ?? "reboot") : action.task,
    key: graphKey(action),
    node: action.pseudo && action.task !== "stonith" ? null : (node?.name ?? null),
    ...(router === null ? {} : { router }),
    ...(downed.length === 0 ? {} : { downed }),
    resource: resource === null ? null : displayId(resource),
    intervalMs: action.cancels === null ? action.intervalMs : 0,
    timeoutMs: kind === "fence" ? cluster.options.fencingTimeoutMs : action.timeoutMs,
    targetRc: action.targetRc ?? 0,
    // A failed notification does not stop the transition.
    canFail: action.task === "notify",
    priority: Math.max(resource?.settings.priority ?? 0, action.priority, 0),
    parameters: real ? parametersOf(cluster, action, resource) : {},
    meta: metaOf(action, notifyMeta),
    agent: real ? resource.agent : null,
    after,
    reason: explainAction(cluster, action),
  };
}

function kindOf(action: PlannedAction): ActionKind {
  if (action.pseudo) return "pseudo";
  if (action.task === "stonith") return "fence";
  return DC_TASKS.has(action.task) ? "cluster" : "rsc";
}

/** Returns the action's key in the graph. Anonymous clone instances use their history name. */
function graphKey(action: PlannedAction): string {
  const { resource } = action;
  if (resource === null || resource.historyName === null || resource.unique) return action.key;
  if (action.notification !== null) return notificationKey(resource.historyName, action);
  return `${resource.historyName}${actionKey(resource, action.cancels ?? action.task, action.intervalMs).slice(resource.id.length)}`;
}

function notificationKey(name: string, { task, notification }: PlannedAction): string {
  return task === "notified"
    ? `${name}_notified_0`
    : `${name}_${notification?.type ?? ""}_notify_${notification?.task ?? ""}_0`;
}

function parametersOf(
  cluster: Cluster,
  action: PlannedAction,
  resource: Resource,
): Record<string, string> {
  const parameters = new Map(
    resourceParameters(cluster, resource, nodeContext(cluster, action.node)),
  );
  for (const [name, value] of action.parameters)
    if (!parameters.has(name)) parameters.set(name, value);
  return sorted(parameters);
}

function metaOf(action: PlannedAction, notifyMeta: NotifyMeta | null): Record<string, string> {
  const meta = new Map<string, string>();
  for (const [name, value] of action.meta) {
    const written = name.replaceAll("-", "_");
    // If a name is set with both dashes and underscores, the underscore form wins.
    if (!/[#:]/.test(name) && (written === name || !action.meta.has(written)))
      meta.set(written, value);
  }
  for (const [name, value] of action.extraMeta ?? []) meta.set(name, value);
  for (const [name, value] of notifyMeta?.of(action) ?? []) meta.set(name, value);
  if (action.cancels !== null) meta.set("interval", String(action.intervalMs));
  if (action.targetRc !== null) meta.set("op_target_rc", String(action.targetRc));
  if (action.node !== null)
    meta.set("on_node", action.node.name).set("on_node_uuid", action.node.id);
  if (action.resource !== null)
    for (const [name, value] of cloneMeta(action.resource)) meta.set(name, value);
  return sorted(meta);
}

/** Returns the meta attributes that tell an agent about the clone that its resource is part of. */
export function cloneMeta(resource: Resource): readonly (readonly [string, string])[] {
  const clone = cloneOf(resource)?.clone ?? null;
  if (clone === null) return [];
  const meta: [string, string][] = [
    ["clone_max", String(clone.max)],
    ["clone_node_max", String(clone.nodeMax)],
    ["globally_unique", String(clone.unique)],
    ["notify", String(clone.notify)],
  ];
  if (resource.instance !== null) meta.push(["clone", String(resource.instance)]);
  // Database agents refuse to run without these variables. The master_* forms are the names used
  // before Pacemaker 2.1.
  for (const word of clone.promotable ? ["promoted", "master"] : []) {
    meta.push([`${word}_max`, String(clone.promotedMax)]);
    meta.push([`${word}_node_max`, String(clone.promotedNodeMax)]);
  }
  return meta;
}

function sorted(values: ReadonlyMap<string, string>): Record<string, string> {
  return Object.fromEntries([...values].toSorted(([a], [b]) => (a < b ? -1 : Number(a > b))));
}
