/**
 * Reads a resource's configured operations, and the effective options of an action (see
 * libs/scheduler/rules/1-state.md E8, E9, F5).
 */
import { type XmlElement, child, readMeta, readOperationOption } from "@quorate/cib";
import { WATCH_PARAMETER } from "@quorate/ocf";
import { isAddressedByHost } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import { noteRecheck, plainContext } from "../model/cluster.ts";
import type { OperationConfig, OperationOptions } from "../model/resource-definition-types.ts";
import { compareBytes } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { isFenceDevice } from "../model/resource.ts";
import { parseRole } from "../model/role.ts";
import { readSets } from "./attribute-sets.ts";
import { HOST_ADDRESS } from "./bundle-config.ts";
import type { RuleContext } from "./rules.ts";
import { normalizeStartDelay } from "./start-delay.ts";

/**
 * Returns the operations sorted by interval and name, so that their order in the CIB matters only
 * for duplicates.
 */
export function readOperations(cluster: Cluster, primitive: XmlElement): OperationConfig[] {
  const operations: OperationConfig[] = [];
  for (const holder of primitive.children) {
    const block = holder.name === "operations" ? cluster.ids.resolve(holder) : null;
    for (const element of block?.children ?? []) {
      const { name, interval, role, enabled } = element.attributes;
      if (element.name !== "op" || name === undefined) continue;
      operations.push({
        name,
        intervalMs: readOperationOption("interval", interval),
        role: role === undefined ? null : parseRole(role),
        enabled: readOperationOption("enabled", enabled),
        element,
      });
    }
  }
  return operations.sort(
    (a, b) =>
      a.intervalMs - b.intervalMs || compareBytes(a.name.toLowerCase(), b.name.toLowerCase()),
  );
}

/**
 * Returns the first `<op>` with this name and interval. A disabled `<op>` still provides options.
 */
function findOperation(
  resource: Resource,
  task: string,
  intervalMs: number,
): OperationConfig | null {
  const find = (name: string): OperationConfig | undefined =>
    resource.operations.find(
      (operation) =>
        operation.intervalMs === intervalMs && operation.name.toLowerCase() === name.toLowerCase(),
    );
  return (
    find(task) ??
    (task === "migrate_to" || task === "migrate_from" ? find("migrate") : undefined) ??
    null
  );
}

/**
 * Returns the options of an action. In increasing precedence: op_defaults, the monitor's timeout
 * (for a probe), and the `<op>` itself.
 */
export function operationOptions(
  cluster: Cluster,
  resource: Resource,
  task: string,
  intervalMs: number,
): OperationOptions {
  const key = optionsKey(task, intervalMs);
  const known = resource.options.get(key);
  if (known !== undefined) return known;
  const options = readOptions(cluster, resource, task, intervalMs);
  resource.options.set(key, options);
  return options;
}

/** Returns the cache key. Avoids building a string for non-recurring tasks, the common case. */
export function optionsKey(task: string, intervalMs: number): string {
  return intervalMs === 0 ? task : `${task} ${intervalMs}`;
}

function readOptions(
  cluster: Cluster,
  resource: Resource,
  task: string,
  intervalMs: number,
): OperationOptions {
  const configured = findOperation(resource, task, intervalMs);
  const context: RuleContext = {
    ...plainContext(cluster, (atMs) => noteRecheck(cluster, atMs)),
    resource: resource.agent,
    operation: { name: task, intervalMs },
  };
  const meta = new Map<string, string>();
  const defaults = child(child(cluster.root, "configuration") ?? cluster.root, "op_defaults");
  if (defaults !== null) readSets(defaults, "meta_attributes", meta, { ids: cluster.ids, context });
  const isProbe = task === "monitor" && intervalMs === 0;
  if (isProbe) {
    const timeout = shortestMonitor(resource)?.element.attributes["timeout"];
    if (timeout !== undefined) meta.set("timeout", timeout);
  }
  const parameters = new Map<string, string>();
  if (configured !== null) {
    readSets(configured.element, "meta_attributes", meta, {
      ids: cluster.ids,
      context,
      options: { overwrite: true },
    });
    for (const [name, value] of Object.entries(configured.element.attributes))
      meta.set(name, value);
    readSets(configured.element, "instance_attributes", parameters, { ids: cluster.ids, context });
  }
  if (task === "monitor" && intervalMs > 0) {
    const watch = String(readMeta("watch", resource.meta.get("watch")));
    if (watch !== "true") parameters.set(WATCH_PARAMETER, watch);
  }
  meta.delete("id");
  meta.set("name", task);
  if (intervalMs > 0) meta.set("interval", String(intervalMs));
  else meta.delete("interval");
  const timeoutMs = timeoutOf(cluster, resource, task, meta, isProbe);
  meta.set("timeout", String(timeoutMs));
  normalizeStartDelay(meta, { intervalMs, nowMs: cluster.nowMs, timeZone: cluster.timeZone });
  return { meta, timeoutMs, parameters };
}

function timeoutOf(
  cluster: Cluster,
  resource: Resource,
  task: string,
  meta: ReadonlyMap<string, string>,
  isProbe: boolean,
): number {
  const device =
    isFenceDevice(resource) && (task === "start" || isProbe)
      ? resourceParameters(cluster, resource, null).get("pcmk_monitor_timeout")
      : undefined;
  return readOperationOption("timeout", device ?? meta.get("timeout"));
}

function shortestMonitor(resource: Resource): OperationConfig | null {
  let shortest: OperationConfig | null = null;
  for (const operation of resource.operations) {
    if (!operation.enabled || operation.name !== "monitor" || operation.intervalMs === 0) continue;
    if (shortest === null || operation.intervalMs < shortest.intervalMs) shortest = operation;
  }
  return shortest;
}

/**
 * Returns the instance parameters, with rules evaluated in `context`. In order of precedence: the
 * resource's own sets, its ancestors' sets, and `rsc_defaults`.
 */
export function resourceParameters(
  cluster: Cluster,
  resource: Resource,
  context: RuleContext | null,
): ReadonlyMap<string, string> {
  const { definition } = resource;
  if (definition.parameters !== null) return definition.parameters;
  const using = context ?? plainContext(cluster, (atMs) => noteRecheck(cluster, atMs));
  const parameters = new Map<string, string>();
  for (let at: Resource | null = resource; at !== null; at = at.parent)
    readSets(at.element, "instance_attributes", parameters, { ids: cluster.ids, context: using });
  const defaults = child(child(cluster.root, "configuration") ?? cluster.root, "rsc_defaults");
  if (defaults !== null)
    readSets(defaults, "instance_attributes", parameters, { ids: cluster.ids, context: using });
  if (isAddressedByHost(resource)) {
    const host = parameters.get("addr") === HOST_ADDRESS ? hostOf(resource) : null;
    if (host !== null) parameters.set("addr", host.name);
  } else if ((defaults === null || !haveRules(defaults)) && !haveRulesAbove(resource)) {
    definition.parameters = parameters;
  }
  return parameters;
}

/** True if the element's instance parameters may depend on the node or the date. */
function haveRules(element: XmlElement): boolean {
  return element.children.some(
    (set) =>
      set.name === "instance_attributes" &&
      (set.attributes["id-ref"] !== undefined || child(set, "rule") !== null),
  );
}

function haveRulesAbove(resource: Resource): boolean {
  return (
    haveRules(resource.element) || (resource.parent !== null && haveRulesAbove(resource.parent))
  );
}

/**
 * Evaluates the rules in the resource's instance parameters once, without a node, to record the
 * next time at which a date rule changes its result (see libs/scheduler/rules/1-state.md B5, B16).
 */
export function evaluateParameterRules(cluster: Cluster, resource: Resource): void {
  if (
    haveRules(resource.element) ||
    (resource.parent !== null && haveRules(resource.parent.element))
  )
    resourceParameters(cluster, resource, null);
}

/** Returns the container's assigned node, or its current node if it is not assigned yet. */
function hostOf({ container }: Resource): Node | null {
  return container?.assigned ?? container?.runningOn[0] ?? null;
}

export type OnFail =
  | "ignore"
  | "demote"
  | "restart"
  | "reset-remote"
  | "restart-container"
  | "migrate"
  | "block"
  | "stop"
  | "standby"
  | "fence";

/** Returns the on-fail action of an operation, as configured or by default. */
export function onFailOf(
  cluster: Cluster,
  resource: Resource,
  task: string,
  intervalMs: number,
): OnFail {
  const text = operationOptions(cluster, resource, task, intervalMs).meta.get("on-fail");
  const given = text === undefined ? undefined : readOperationOption("on-fail", text);
  const { fencingEnabled } = cluster.options;
  const isStop = task === "stop";
  switch (given) {
    case "ignore":
    case "nothing":
      return "ignore";
    case "block":
      return "block";
    case "fence":
      return fencingEnabled ? "fence" : "stop";
    case "migrate":
      return "migrate";
    case "restart":
      return "restart";
    case "standby":
      if (!isStop) return "standby";
      break;
    case "stop":
      if (!isStop) return "stop";
      break;
    case "demote":
      if (
        task === "promote" ||
        (intervalMs > 0 && findOperation(resource, task, intervalMs)?.role === "Promoted")
      )
        return "demote";
      break;
    case "restart-container":
      if (resource.container !== null) return "restart-container";
      break;
    case undefined:
      if (task === "demote") return demoteOnFail(cluster, resource);
      break;
    case null:
      break;
  }
  if (resource.container !== null) return "restart-container";
  if (resource.remoteNode !== null && task !== "start" && !(task === "monitor" && intervalMs === 0))
    return resource.managed ? "reset-remote" : "stop";
  // Fencing would let the resource start elsewhere, which a cluster that stops does not need
  if (isStop)
    return fencingEnabled && cluster.options.isClusterStopping !== true ? "fence" : "block";
  return "restart";
}

/** Returns the default on-fail for demote, which is inherited from the Promoted role's monitor. */
function demoteOnFail(cluster: Cluster, resource: Resource): OnFail {
  for (const operation of resource.operations) {
    if (
      !operation.enabled ||
      operation.name !== "monitor" ||
      operation.role !== "Promoted" ||
      operation.intervalMs === 0
    )
      continue;
    const value = onFailOf(cluster, resource, "monitor", operation.intervalMs);
    if (operation.element.attributes["on-fail"] !== undefined && value !== "demote") return value;
  }
  return resource.container !== null ? "restart-container" : "restart";
}
