/** Describes the transitions of Quorate and of Pacemaker in one comparable form. Pure. */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  makeCib,
  withSection,
} from "@quorate/cib";
import { type Decision, readState, schedule, simulateGraph } from "@quorate/scheduler";

export interface PlannedAction {
  /** As in the transition graph, except for `probe`, `fence` and `unfence`. */
  readonly task: string;
  /** Without the number of a clone instance. Null for an action on a node. */
  readonly resource: string | null;
  readonly node: string;
  readonly isOfFenceDevice: boolean;
}

/** Tasks that neither start, stop nor reconfigure anything. */
const HARMLESS = /^(?:monitor|probe|cancel|clear_failcount|lrm_delete|delete)$/;
/** One transition can cause another, for example by starting a fence device. */
const TRANSITIONS_MAX = 3;

export function actionsOfDecision({ graph }: Pick<Decision, "graph">): readonly PlannedAction[] {
  return graph.actions
    .filter(({ kind }) => kind !== "pseudo")
    .map(({ kind, task, key, resource, node, agent }) => ({
      task: kind === "fence" ? fenceTask(task) : taskOf(task, key),
      resource: resource === null ? null : withoutInstance(resource),
      node: node ?? "",
      isOfFenceDevice: agent?.class === "stonith",
    }));
}

/** `graph` is the `transition_graph` that Pacemaker's `crm_simulate --save-graph` writes. */
export function actionsOfPacemakerGraph(graph: XmlElement): readonly PlannedAction[] {
  return children(graph, "synapse")
    .flatMap((synapse) => child(synapse, "action_set")?.children ?? [])
    .filter(({ name }) => name !== "pseudo_event")
    .map((action) => {
      const task = attribute(action, "operation") ?? "";
      const key = attribute(action, "operation_key") ?? "";
      const primitive = child(action, "primitive");
      const resource = primitive === null ? null : attribute(primitive, "id");
      return {
        task: task === "stonith" ? fenceTask(key.split("-").at(-1) ?? "") : taskOf(task, key),
        resource: resource === null ? null : withoutInstance(resource),
        node: attribute(action, "on_node") ?? "",
        isOfFenceDevice: primitive !== null && attribute(primitive, "class") === "stonith",
      };
    });
}

/** Returns Quorate's actions for this CIB, and those of the transitions that they would cause. */
export function actionsUntilStable(start: Cib, nowMs: number): readonly PlannedAction[] {
  const all: PlannedAction[] = [];
  let cib = start;
  for (let round = 0; round < TRANSITIONS_MAX; round += 1) {
    const decision = schedule(cib, nowMs, "acted");
    const actions = actionsOfDecision(decision);
    all.push(...actions);
    if (actions.length === 0 || disruptions(actions).length > 0) break;
    cib = simulateGraph(cib, decision, nowMs).after;
  }
  return all;
}

/**
 * Describes the actions that a client could notice. Starting a fence device is not one of them: it
 * only registers the device. Notifications are left out, because each accompanies another action.
 */
export function disruptions(actions: readonly PlannedAction[]): readonly string[] {
  return actions
    .filter(({ task }) => !HARMLESS.test(task) && task !== "notify")
    .filter(({ isOfFenceDevice }) => !isOfFenceDevice)
    .map(actionText);
}

export function actionText({ task, resource, node }: PlannedAction): string {
  return resource === null ? `${task} ${node}` : `${task} ${resource} on ${node}`;
}

/** Describes the actions that `actions` has more often than `others`. */
export function extraActions(
  actions: readonly PlannedAction[],
  others: readonly PlannedAction[],
): readonly string[] {
  const left = others.map(actionText);
  return actions.map(actionText).filter((text) => {
    const at = left.indexOf(text);
    if (at >= 0) left.splice(at, 1);
    return at < 0;
  });
}

/** Lists the healthy active resources, such as `redis (Promoted) on node1`. */
export function activeResources(cib: Cib, nowMs: number): readonly string[] {
  return readState(cib, nowMs)
    .resources.filter(
      ({ agent, failed, orphan }) => agent.class !== "stonith" && !failed && !orphan,
    )
    .flatMap(({ configId, role, runningOn }) =>
      runningOn.map((node) => `${configId}${role === "Promoted" ? " (Promoted)" : ""} on ${node}`),
    );
}

/**
 * Returns the CIB without the history of resources on nodes where they have failed and are stopped.
 * A new cluster manager has only its own probes, so such a failure no longer keeps them stopped.
 */
export function withoutPastFailures(cib: Cib, nowMs: number): Cib {
  const { failedOperations, resources } = readState(cib, nowMs);
  const keyOf = (resource: string, node: string): string => `${withoutInstance(resource)} ${node}`;
  const past = new Set(failedOperations.map(({ resource, node }) => keyOf(resource, node)));
  for (const { configId, runningOn } of resources)
    for (const node of runningOn) past.delete(keyOf(configId, node));
  const strip = (element: XmlElement, node: string): XmlElement => {
    const isPast = (one: XmlElement): boolean =>
      one.name === "lrm_resource" && past.has(keyOf(attribute(one, "id") ?? "", node));
    const kept = element.children.filter((one) => !isPast(one));
    return { ...element, children: kept.map((one) => strip(one, attribute(one, "uname") ?? node)) };
  };
  const status = child(cib.root, "status");
  if (status === null || past.size === 0) return cib;
  return makeCib(withSection(cib.root, strip(status, "")));
}

function taskOf(task: string, key: string): string {
  return task === "monitor" && key.endsWith("_monitor_0") ? "probe" : task;
}

function fenceTask(action: string): string {
  return action === "on" ? "unfence" : "fence";
}

function withoutInstance(resource: string): string {
  return resource.replace(/:\d+$/, "");
}
