/** Formats the reasons why nodes are excluded. Nodes with the same reason are listed together. */
import type { Candidate, Exclusion } from "../types.ts";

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

/** The reason of an assignment to no node. A cause that several nodes share is named once. */
export function noNodeReason(candidates: readonly Pick<Candidate, "node" | "exclusion">[]): string {
  const byReason = new Map<string, { node: string; text: string }[]>();
  for (const { node, exclusion } of candidates) {
    if (exclusion === undefined) continue;
    const reason = withoutNodeName(node, exclusion.reason);
    const same = byReason.get(reason) ?? [];
    same.push({ node, text: excludedText(node, exclusion) });
    byReason.set(reason, same);
  }
  const parts = [...byReason].map(([reason, same]) =>
    same.length === 1 ? same[0]!.text : `${someOf(same.map(({ node }) => node))}: ${reason}`,
  );
  return `no node can run it: ${parts.join("; ")}`;
}

function someOf(nodes: readonly string[]): string {
  const more = nodes.length - NODES_MAX;
  return more <= 0 ? nodes.join(", ") : `${nodes.slice(0, NODES_MAX).join(", ")} and ${more} more`;
}

/** Returns text such as `n1 is offline`. */
export function excludedText(node: string, { reason, state }: Exclusion): string {
  return state === undefined ? `${node}: ${reason}` : `${node} is ${state}`;
}

/**
 * Shortens `start of web failed on n1`, so that several nodes can share it. The phrase may come
 * from a fence reason in the CIB, which is only text.
 */
export function withoutNodeName(node: string, reason: string): string {
  return reason.replace(` failed on ${node}`, " failed");
}
