/**
 * Plans the unfencing that a device needs according to its agent, although the CIB does not say
 * `provides=unfencing`. The scheduler knows only the CIB, and would restart a node's resources to
 * unfence it. This unfencing restarts nothing: it only precedes what starts next on the node.
 * Source: docs/adr/0011-fencing.md.
 */
import { attribute, clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceDevice,
  describeDevice,
  fenceDevices,
  isFencingEnabled,
  mayFence,
  nameAt,
} from "@quorate/fencing-gateway";
import { md5Hex } from "@quorate/ocf";
import { type Replica, historyOf, isActive, nodeState, transientAttribute } from "@quorate/replica";
import type { Action, Graph } from "@quorate/transition";
import { UNFENCED_DEVICES } from "../../fence-state/unfencing-attributes.ts";

/** The meta attribute of a fence action that holds the next value of `UNFENCED_DEVICES`. */
export const UNFENCED_DEVICES_META = "devices_unfenced";

const ACTIVATING: ReadonlySet<string> = new Set(["start", "promote", "migrate_from"]);
/** The parameters that say what a device gives access to. None of them holds a secret. */
const SUBJECT_PARAMETERS: readonly string[] = ["devices", "key", "port", "plug"];

/** Adds an unfencing for each member that needs one, before all that needs access there. */
export function withImpliedUnfencing(graph: Graph, replica: Replica): Graph {
  const { cib, view, nodes } = replica;
  const devices = fenceDevices(cib.root).filter(isImplied);
  if (devices.length === 0 || !isFencingEnabled(cib.root)) return graph;
  if (clusterValue(cib, "maintenance-mode")) return graph;
  const downed = new Set(graph.actions.flatMap((action) => action.downed ?? []));
  const due = view.members
    .map(({ node }) => node)
    .filter((node) => nodes.get(node)?.condition === "member" && !downed.has(node))
    .map((node) => {
      const isBusy = runsResources(replica, node);
      // A node that runs resources evidently has its ports open, and an `on` that is still in
      // progress could undo its next fencing
      const own = devices.filter((one) => mayFence(one, node) && (!isBusy || isReservation(one)));
      return { node, isBusy, devices: own };
    })
    .filter(({ node, devices: own }) => own.some((one) => !hasUnfenced(replica, one, node)));
  const idOf = (at: number): number => graph.actions.length + at;
  // The first reservation locks out every node that has not registered yet
  const busy = due.flatMap(({ isBusy }, at) => (isBusy ? [idOf(at)] : []));
  const added = due.map((one, at) => ({
    ...unfenceAction(idOf(at), one, replica),
    after: one.isBusy ? [] : busy,
  }));
  const actions = graph.actions.map((action) => {
    const before = added.filter(({ node }) => needsAccess(action, node!)).map(({ id }) => id);
    return before.length === 0 ? action : { ...action, after: [...action.after, ...before] };
  });
  return { ...graph, actions: [...actions, ...added] };
}

/** Returns the devices that might have to unfence a node before the action may run. */
export function devicesBefore(action: Action, { cib }: Replica): readonly FenceDevice[] {
  const node = action.meta["migrate_target"] ?? action.node;
  if (node === null || !needsAccess(action, node) || !isFencingEnabled(cib.root)) return [];
  return fenceDevices(cib.root);
}

/**
 * True if a reservation cannot be relied on to cut the node off, because the node runs resources
 * and has not yet registered. The `off` might find nothing to remove, and an `on` that is still in
 * progress could undo it.
 */
export function lacksUnfencing(replica: Replica, device: FenceDevice, node: NodeName): boolean {
  if (!isImplied(device) || !isReservation(device)) return false;
  return !hasUnfenced(replica, device, node) && runsResources(replica, node);
}

/** True if the device, as it is configured now, has unfenced the node's current boot. */
export function hasUnfenced({ cib }: Replica, device: FenceDevice, node: NodeName): boolean {
  const done = transientAttribute(cib, node, UNFENCED_DEVICES) ?? "";
  return `,${done}`.includes(`,${entryOf(device, node)}`);
}

/** True if the device blocks nothing until each node has registered itself, as with SCSI. */
function isReservation(device: FenceDevice): boolean {
  return describeDevice(device).unfencesOnTarget;
}

function runsResources({ cib }: Replica, node: NodeName): boolean {
  const state = nodeState(cib, node);
  const history = state === null ? [] : historyOf(state);
  return history.some((one) => attribute(one, "class") !== "stonith" && isActive(one));
}

function isImplied(device: FenceDevice): boolean {
  const isDeclared = device.context?.providesUnfencing === true;
  return !isDeclared && describeDevice(device).needsUnfencing;
}

function entryOf(device: FenceDevice, node: NodeName): string {
  const { id, agent, parameters } = device;
  const subject = [nameAt(device, node), ...SUBJECT_PARAMETERS.map((name) => parameters[name])];
  return `${id}:${agent}:${md5Hex(JSON.stringify(subject))},`;
}

/**
 * A probe may hang on storage that it cannot reach. The target of a migration opens the storage
 * while `migrate_to` runs on the source.
 */
function needsAccess(
  { kind, task, intervalMs, meta, node: host }: Action,
  node: NodeName,
): boolean {
  if (kind !== "rsc") return false;
  if (task === "migrate_to") return meta["migrate_target"] === node;
  return host === node && (ACTIVATING.has(task) || (task === "monitor" && intervalMs === 0));
}

function unfenceAction(
  id: number,
  { node, devices }: { readonly node: NodeName; readonly devices: readonly FenceDevice[] },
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
    meta: { [UNFENCED_DEVICES_META]: devices.map((one) => entryOf(one, node)).join("") },
    agent: null,
    after: [],
    reason: "its fence device gives access only to nodes that were unfenced",
  };
}
