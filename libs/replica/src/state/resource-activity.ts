/** Determines from the operation history where a resource is active. */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Replica } from "./replica.ts";
import { historyOf, nodeState, resourceHistory } from "./status-section.ts";

/**
 * True if the newest entry of a resource's history shows the resource as active. An unknown state
 * counts as active.
 */
export function isActive(history: XmlElement): boolean {
  const newest = newestOperation(history);
  if (newest === undefined) return false;
  const rc = Number(attribute(newest, "rc-code"));
  if (attribute(newest, "operation") === "stop") return rc !== 0;
  return rc !== 7 && rc !== 5;
}

/**
 * True if the resource's last operation on the node was a failed start. `ids` lists the ids under
 * which the resource's history may be stored.
 */
export function hasFailedStart(cib: Cib, ids: readonly ResourceId[], node: NodeName): boolean {
  const state = nodeState(cib, node);
  const all = state === null ? [] : historyOf(state);
  const history = all.find((e) => ids.includes(attribute(e, "id") ?? ""));
  const newest = history === undefined ? undefined : newestOperation(history);
  if (newest === undefined || attribute(newest, "operation") !== "start") return false;
  return attribute(newest, "rc-code") !== "0";
}

/** Returns the newest one-off entry, which may be a failure beside an older state. */
export function lastCallOf(history: XmlElement): XmlElement | undefined {
  const children = history.children.filter((entry) => attribute(entry, "interval") === "0");
  return newestOperation({ ...history, children });
}

function newestOperation(history: XmlElement): XmlElement | undefined {
  const callId = (operation: XmlElement): number => Number(attribute(operation, "call-id"));
  return [...history.children].sort((a, b) => callId(b) - callId(a))[0];
}

/** Returns the nodes on which a primitive is active according to the operation history. */
export function activeOn(replica: Replica, resource: ResourceId): NodeName[] {
  return [...replica.nodes.keys()].filter((node) => isActiveOn(replica.cib, resource, node));
}

export function isActiveOn(cib: Cib, resource: ResourceId, node: NodeName): boolean {
  const history = resourceHistory(cib, node, resource);
  return history !== null && isActive(history);
}

export function isPromotedOn(cib: Cib, resource: ResourceId, node: NodeName): boolean {
  const history = resourceHistory(cib, node, resource);
  const { operation, "rc-code": rc } = (history && newestOperation(history))?.attributes ?? {};
  return operation === "promote" ? rc === "0" : rc === "8" || rc === "191";
}

/**
 * True if the fence device is started on the node, which shows that the node can reach the device.
 */
export function isStartedOn(replica: Replica, device: ResourceId, node: NodeName): boolean {
  return activeOn(replica, device).includes(node) && !hasFailedStart(replica.cib, [device], node);
}
