/** Formats the reasons why nodes are excluded. Nodes with the same reason are listed together. */

/**
 * The maximum number of distinct reasons shown (`REASONS_MAX`), and of nodes shown per reason
 * (`NODES_MAX`).
 */
const REASONS_MAX = 4;
const NODES_MAX = 8;

/** The reason of an assignment that `target-role` has decided. */
export const DISABLED_REASON = "it is disabled (target-role)";

export interface NodeReason {
  readonly node: string;
  /** The text that follows "NODE: " in the output. */
  readonly reason: string;
}

/** Returns text such as `n1, n2: it is offline; n3: it is in standby`. */
export function groupedReasons(reasons: readonly NodeReason[]): string {
  const nodesOf = new Map<string, string[]>();
  for (const { node, reason } of reasons)
    nodesOf.set(reason, [...(nodesOf.get(reason) ?? []), node]);
  const parts = [...nodesOf]
    .slice(0, REASONS_MAX)
    .map(([reason, nodes]) => `${someOf(nodes)}: ${reason}`);
  return `${parts.join("; ")}${nodesOf.size > REASONS_MAX ? "; ..." : ""}`;
}

/**
 * Joins results of `excludedBecause`. A cause that several nodes share is named once, also if its
 * text names the node, as in `start of web failed on n1`.
 */
export function eachOnce(excluded: readonly { node: string; text: string }[]): string {
  const byReason = new Map<string, { node: string; text: string }[]>();
  for (const one of excluded) {
    const reason = exclusionText(one.node, one.text).replace(` failed on ${one.node}`, " failed");
    const same = byReason.get(reason) ?? [];
    same.push(one);
    byReason.set(reason, same);
  }
  const parts = [...byReason].map(([reason, same]) =>
    same.length === 1 ? same[0]!.text : `${someOf(same.map(({ node }) => node))}: ${reason}`,
  );
  return parts.join("; ");
}

function someOf(nodes: readonly string[]): string {
  const more = nodes.length - NODES_MAX;
  return more <= 0 ? nodes.join(", ") : `${nodes.slice(0, NODES_MAX).join(", ")} and ${more} more`;
}

/**
 * Removes the node name from a result of `excludedBecause`: `n1 is offline` becomes `it is
 * offline`.
 */
export function exclusionText(node: string, excluded: string): string {
  if (excluded.startsWith(`${node}: `)) return excluded.slice(node.length + 2);
  return excluded.startsWith(`${node} `) ? `it ${excluded.slice(node.length + 1)}` : excluded;
}
