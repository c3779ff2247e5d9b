/**
 * The subject of an event. A recipient gets the events about one subject in order, so an event that
 * opens an alert and the event that resolves it must have the same subject.
 */
import type { ClusterEvent } from "@quorate/core";

/** These families are about a node, even if an event names a device or a resource. */
const OF_NODE = /^(?:node|fencing)\./;
/** These events are about the cluster, whichever node they name. */
const OF_CLUSTER = /^(?:transition|notifier|cluster\.rolling)(?=[.-])/;
/** The `period` in the summary of a repeated failure, such as `fencing.failed of node n2`. */
const OF_FAILURE = /^\S+ of ([^,]+)/;

export function subjectOf({ type, node, resource, data }: ClusterEvent): string {
  const failed = type === "notifier.summary" && OF_FAILURE.exec(data["period"] ?? "")?.[1];
  if (typeof failed === "string") return failed;
  const [topic] = OF_CLUSTER.exec(type) ?? [];
  if (topic !== undefined) return topic;
  if (resource !== null && !OF_NODE.test(type)) return `resource ${resource}`;
  return node === null ? (type.split(".")[0] ?? type) : `node ${node}`;
}
