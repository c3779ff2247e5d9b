/** Groups the nodes by their labels, which the status has even without quorum. Pure. */
import type { NodeRow } from "./overview.ts";

export interface NodeGroup {
  /** Null for the nodes that are in no failure domain. */
  readonly domain: string | null;
  readonly nodes: readonly NodeRow[];
}

/** Sorted by domain. A node appears in each of its domains. Without labels there are no groups. */
export function nodeGroups(nodes: readonly NodeRow[]): readonly NodeGroup[] {
  const names = [...new Set(nodes.flatMap(({ domains }) => domains))].toSorted();
  const groups = names.map((domain) => ({
    domain,
    nodes: nodes.filter(({ domains }) => domains.includes(domain)),
  }));
  const rest = nodes.filter(({ domains }) => domains.length === 0);
  if (groups.length === 0 || rest.length === 0) return groups;
  return [...groups, { domain: null, nodes: rest }];
}
