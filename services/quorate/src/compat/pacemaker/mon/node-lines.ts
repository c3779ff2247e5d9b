/** Renders one entry per node, with its id or its active resources. Pure. */
import type { ResourceView } from "@quorate/status-view";
import { bullet } from "@quorate/terminal";
import { agentOf } from "./brief.ts";
import { historyOf } from "./history.ts";
import type { MonNode, MonView } from "./view.ts";

/** Returns a line such as `Node n1 (1): online, feature set 3.16.1`. */
export function nodeDetail(node: MonNode): string {
  const set = node.featureSet === null ? "" : `, feature set ${node.featureSet}`;
  return `Node ${node.name} (${node.id}): ${wordsOf(node)}${set}`;
}

/** Returns the heading of a node's entry: `Node: n1:` or, with `detail`, `Node: n1 (1):`. */
export function nodeTitle({ name, id }: MonNode, detail: boolean): string {
  return detail ? `Node: ${name} (${id}):` : `Node: ${name}:`;
}

function wordsOf({ words, resourceCount }: MonNode): string {
  const isBusy = words.startsWith("standby") && resourceCount > 0;
  return isBusy ? `${words} (with active resources)` : words;
}

interface ByNodeOptions {
  readonly inactive: boolean;
  readonly brief: boolean;
  readonly detail: boolean;
}

export function byNodeLines(view: MonView, { inactive, brief, detail }: ByNodeOptions): string[] {
  return view.nodes.flatMap((node) => {
    const running = runningOn(view, node.name);
    if (running.length === 0 && brief && !inactive) return [];
    const title = detail ? nodeDetail(node) : `Node ${node.name}: ${wordsOf(node)}`;
    const lines = brief
      ? agentCounts(running).flatMap((text) => bullet(3, text))
      : running.flatMap((one) => bullet(3, runningText(one)));
    return [...bullet(1, `${title}:`), ...bullet(2, "Resources:"), ...lines];
  });
}

/**
 * Returns the primitives that are active on a node, in the order of the node's operation history.
 */
export function runningOn(view: MonView, node: string): readonly ResourceView[] {
  const order = historyOf(view.cib, node).map(({ resource }) => resource);
  const place = (one: ResourceView): number => {
    const at = order.findIndex((id) => id === one.id || id === shortId(one));
    return at < 0 ? order.length : at;
  };
  return view.resources
    .flatMap((one) => primitivesOf(one, false))
    .filter((one) => one.nodes.includes(node))
    .toSorted((a, b) => place(a) - place(b));
}

/**
 * Flattens a resource into primitives. Instances of an anonymous clone use the configured id,
 * without a suffix.
 */
function primitivesOf(resource: ResourceView, isUnique: boolean): ResourceView[] {
  const unique = isUnique || resource.unique === true;
  if (resource.kind !== "primitive") {
    return resource.children.flatMap((one) => primitivesOf(one, unique));
  }
  return [unique ? resource : { ...resource, id: shortId(resource) }];
}

function shortId({ id }: ResourceView): string {
  return id.replace(/:\d+$/, "");
}

function agentCounts(running: readonly ResourceView[]): string[] {
  const agents = [...new Set(running.map(agentOf))].sort();
  return agents.map((agent) => {
    const count = running.filter((one) => agentOf(one) === agent).length;
    return `${count}\t(${agent}):\tActive `;
  });
}

/**
 * Returns a resource's status line without the node name, such as `web (ocf:pacemaker:Dummy):
 * Started (unmanaged)`.
 */
export function runningText(resource: ResourceView): string {
  const { id, failed, orphan, role, blocked, unmanaged, pendingTask } = resource;
  const isRole = !failed || role === "Promoted" || role === "Unpromoted";
  const words = [
    ...(orphan ? ["ORPHANED"] : []),
    ...(failed ? ["FAILED"] : []),
    ...(pendingTask !== null && pendingTask !== "Monitoring"
      ? [pendingTask]
      : isRole
        ? [role]
        : []),
  ];
  const hold = blocked ? " (blocked)" : unmanaged ? " (unmanaged)" : "";
  return `${id}\t(${agentOf(resource)}):\t ${words.join(" ")}${hold}`;
}

/** True if any of the resource's primitives is inactive. */
export function hasInactive({ kind, nodes, children }: ResourceView): boolean {
  return kind === "primitive" ? nodes.length === 0 : children.some(hasInactive);
}
