/** Reads the nodes' operation history for crm_mon and crm_resource. Pure. */
import { type Cib, type XmlElement, attribute, child, children } from "@quorate/cib";

export interface HistoryOperation {
  readonly node: string;
  readonly resource: string;
  readonly agent: string;
  readonly key: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly call: number;
  readonly rc: number;
  /** The raw `op-status` value; 0 means complete. */
  readonly status: number;
  readonly atMs: number | null;
  readonly execMs: string;
  readonly queueMs: string;
}

export interface ResourceHistory {
  readonly resource: string;
  /** The resource's operations, sorted by call id. */
  readonly operations: readonly HistoryOperation[];
}

/**
 * Returns a node's operation history in document order. Omits `notify` operations, and probes that
 * found the resource stopped.
 */
export function historyOf({ root }: Cib, node: string): readonly ResourceHistory[] {
  const status = child(root, "status") ?? root;
  const entry = children(status, "node_state").find((one) => attribute(one, "uname") === node);
  const lrm = entry === undefined ? null : child(entry, "lrm");
  const resources = lrm === null ? null : child(lrm, "lrm_resources");
  return (resources === null ? [] : children(resources, "lrm_resource")).flatMap((resource) => {
    const operations = children(resource, "lrm_rsc_op")
      .map((one) => operationOf(one, resource, node))
      .toSorted((a, b) => a.call - b.call)
      .filter((one) => !isSilent(one));
    const id = attribute(resource, "id") ?? "";
    return operations.length === 0 ? [] : [{ resource: id, operations }];
  });
}

/** True for a `notify` operation, or for a probe that found the resource stopped. */
function isSilent({ task, intervalMs, rc }: HistoryOperation): boolean {
  return task === "notify" || (task === "monitor" && intervalMs === 0 && rc === 7);
}

function operationOf(one: XmlElement, resource: XmlElement, node: string): HistoryOperation {
  const text = (name: string): string => attribute(one, name) ?? "";
  const at = Number(text("last-rc-change"));
  const names = ["class", "provider", "type"].flatMap((name) => attribute(resource, name) ?? []);
  return {
    node,
    resource: attribute(resource, "id") ?? "",
    agent: names.filter((name) => name !== "").join(":"),
    key: attribute(one, "operation_key") ?? text("id"),
    task: text("operation"),
    intervalMs: Number(text("interval")) || 0,
    call: Number(text("call-id")) || 0,
    rc: Number(text("rc-code")) || 0,
    status: Number(text("op-status")) || 0,
    atMs: at > 0 ? at * 1_000 : null,
    execMs: text("exec-time") || "0",
    queueMs: text("queue-time") || "0",
  };
}
