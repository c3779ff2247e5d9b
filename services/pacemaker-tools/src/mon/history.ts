/** The operation history of the nodes, as crm_mon and crm_resource list it. Pure. */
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
  /** As the history has it: 0 is complete. */
  readonly status: number;
  readonly atMs: number | null;
  readonly execMs: string;
  readonly queueMs: string;
}

export interface ResourceHistory {
  readonly resource: string;
  /** By the number of the call. */
  readonly operations: readonly HistoryOperation[];
}

/** In the order of the document; without operations that tell nothing. */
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

/** A look that found nothing, and notifications. */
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
