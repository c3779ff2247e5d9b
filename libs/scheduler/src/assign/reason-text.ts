/** Reasons against nodes, as text: the same reason is told once for all nodes that it holds for. */

/** More different reasons, or nodes with the same, are not told. */
const REASONS_MAX = 4;
const NODES_MAX = 8;

export interface NodeReason {
  readonly node: string;
  /** Reads on after the name of the node and a colon. */
  readonly reason: string;
}

/** `n1, n2: it is offline; n3: it is in standby`. */
export function groupedReasons(reasons: readonly NodeReason[]): string {
  const nodesOf = new Map<string, string[]>();
  for (const { node, reason } of reasons)
    nodesOf.set(reason, [...(nodesOf.get(reason) ?? []), node]);
  const parts = [...nodesOf]
    .slice(0, REASONS_MAX)
    .map(([reason, nodes]) => `${someOf(nodes)}: ${reason}`);
  return `${parts.join("; ")}${nodesOf.size > REASONS_MAX ? "; ..." : ""}`;
}

function someOf(nodes: readonly string[]): string {
  const more = nodes.length - NODES_MAX;
  return more <= 0 ? nodes.join(", ") : `${nodes.slice(0, NODES_MAX).join(", ")} and ${more} more`;
}

/** What `excludedBecause` says, without the name of the node: `it is offline`. */
export function exclusionText(node: string, excluded: string): string {
  if (excluded.startsWith(`${node}: `)) return excluded.slice(node.length + 2);
  return excluded.startsWith(`${node} `) ? `it ${excluded.slice(node.length + 1)}` : excluded;
}
