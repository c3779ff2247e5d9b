/**
 * Plans the unfencing that a device needs according to its agent, although the CIB does not say
 * `provides=unfencing`. The scheduler knows only the CIB, and would restart a node's resources to
 * unfence it. This unfencing restarts nothing: it only precedes what starts next on the node.
 * Source: docs/adr/0011-fencing.md.
 */
import { attribute, clusterValue } from "@quorate/cib";
import { DEVICE_DESCRIPTION_LEVEL, type NodeName, parameterSecrets } from "@quorate/core";
import {
  type FenceDevice,
  describeDevice,
  fenceDevices,
  isFencingEnabled,
  mayFence,
} from "@quorate/fencing-gateway";
import { md5Hex } from "@quorate/ocf";
import { type Replica, historyOf, isActive, nodeState, transientAttribute } from "@quorate/replica";
import type { Action, Graph } from "@quorate/transition";

/** Lists the devices that have unfenced the node's current boot, as `id:agent:digest,`. */
export const UNFENCED_DEVICES = "#devices-unfenced";
/** The meta attribute of a fence action that holds the next value of `UNFENCED_DEVICES`. */
export const UNFENCED_DEVICES_META = "devices_unfenced";

const ACTIVATING: ReadonlySet<string> = new Set(["start", "promote", "migrate_from"]);

/** Adds an unfencing for each member that needs one, before all that starts on that member. */
export function withImpliedUnfencing(graph: Graph, replica: Replica): Graph {
  const { cib } = replica;
  const devices = fenceDevices(cib.root).filter((device) => isImplied(replica, device));
  if (devices.length === 0 || !isFencingEnabled(cib.root)) return graph;
  if (clusterValue(cib, "maintenance-mode")) return graph;
  const downed = new Set(graph.actions.flatMap((action) => action.downed ?? []));
  const due = replica.view.members.flatMap(({ node }) => {
    const wanted = devices.filter((device) => mayFence(device, node)).map(entryOf);
    const done = transientAttribute(cib, node, UNFENCED_DEVICES) ?? "";
    const isMember = replica.nodes.get(node)?.condition === "member" && !downed.has(node);
    const isDone = wanted.every((entry) => `,${done}`.includes(`,${entry}`));
    return isMember && !isDone ? [{ node, entries: wanted.join("") }] : [];
  });
  const added = due.map((one, at) => unfenceAction(graph.actions.length + at, one, replica));
  const actions = graph.actions.map((action) => {
    const before = added.filter(({ node }) => needsAccess(action, node!)).map(({ id }) => id);
    return before.length === 0 ? action : { ...action, after: [...action.after, ...before] };
  });
  return { ...graph, actions: [...actions, ...added] };
}

/**
 * True if the device cannot be relied on to cut the node off, because the node runs resources and
 * the device has not yet unfenced it. Its `off` might find nothing to remove, and an `on` that is
 * still in progress could undo it.
 */
export function lacksUnfencing(replica: Replica, device: FenceDevice, node: NodeName): boolean {
  if (!isImplied(replica, device)) return false;
  const done = transientAttribute(replica.cib, node, UNFENCED_DEVICES) ?? "";
  if (`,${done}`.includes(`,${device.id}:`)) return false;
  const state = nodeState(replica.cib, node);
  const history = state === null ? [] : historyOf(state);
  return history.some((one) => attribute(one, "class") !== "stonith" && isActive(one));
}

/** A DC of an earlier release would not unfence a node that has rebooted, and so lock it out. */
function isImplied({ featureLevel }: Replica, device: FenceDevice): boolean {
  const isDeclared = device.context?.providesUnfencing === true;
  const isNeeded = !isDeclared && describeDevice(device).needsUnfencing;
  return isNeeded && featureLevel >= DEVICE_DESCRIPTION_LEVEL;
}

function entryOf({ id, agent, parameters }: FenceDevice): string {
  const secrets = parameterSecrets(parameters);
  const visible = Object.entries(parameters).filter(([, value]) => !secrets.includes(value));
  const text = JSON.stringify(visible.toSorted(([a], [b]) => (a < b ? -1 : 1)));
  return `${id}:${agent}:${md5Hex(text)},`;
}

/** The target of a migration opens the storage while `migrate_to` runs on the source. */
function needsAccess(action: Action, node: NodeName): boolean {
  if (action.kind !== "rsc") return false;
  if (action.task === "migrate_to") return action.meta["migrate_target"] === node;
  return action.node === node && ACTIVATING.has(action.task);
}

function unfenceAction(
  id: number,
  { node, entries }: { readonly node: NodeName; readonly entries: string },
  { cib }: Replica,
): Action {
  return {
    id,
    kind: "fence",
    task: "on",
    key: `stonith-${node}-on`,
    node,
    resource: null,
    intervalMs: 0,
    timeoutMs: clusterValue(cib, "stonith-timeout"),
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    meta: { [UNFENCED_DEVICES_META]: entries },
    agent: null,
    after: [],
    reason: "its fence device gives access only to nodes that were unfenced",
  };
}
