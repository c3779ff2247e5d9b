/**
 * The subject of an event. A recipient gets the events about one subject in order, so an event that
 * opens an alert and the event that resolves it must have the same subject.
 */
import type { ClusterEvent } from "@quorate/core";

/** These families are about a node, even if an event names a device or a resource. */
const OF_NODE = /^(?:node|fencing)\./;
/** These events are about the cluster, whichever node they name. */
const OF_CLUSTER = /^(?:transition|notifier|cluster\.rolling)(?=[.-])/;

export function subjectOf({ type, node, resource }: ClusterEvent): string {
  const [topic] = OF_CLUSTER.exec(type) ?? [];
  if (topic !== undefined) return topic;
  if (resource !== null && !OF_NODE.test(type)) return `resource ${resource}`;
  return node === null ? (type.split(".")[0] ?? type) : `node ${node}`;
}
