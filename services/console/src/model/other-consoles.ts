/** Says why a page may be out of date, and where a better one may be. Pure. */
import type { NodeRow, Overview } from "./overview.ts";
import type { SessionInfo } from "./responses.ts";

type Consoles = SessionInfo["consoles"];

/** Returns null if the page shows the cluster as it is. */
export function stalenessOf(
  { node, haveQuorum }: Pick<Overview, "node" | "haveQuorum">,
  isDisconnected: boolean,
): string | null {
  if (isDisconnected) return `No connection to ${node}`;
  return haveQuorum ? null : `${node} has no quorum`;
}

/** Leaves out the nodes that are known to be off. Those that may have quorum come first. */
export function otherConsoles(
  { node: self, nodes, haveQuorum }: Pick<Overview, "node" | "nodes" | "haveQuorum">,
  consoles: Consoles,
): Consoles {
  // A node that this one reaches has quorum only if this one has
  const likeliest: NodeRow["reach"] = haveQuorum ? "reachable" : "silent";
  const reachOf = ({ node }: Consoles[number]): NodeRow["reach"] =>
    nodes.find(({ name }) => name === node)?.reach ?? "off";
  return consoles
    .filter((one) => one.node !== self && reachOf(one) !== "off")
    .toSorted((a, b) => Number(reachOf(b) === likeliest) - Number(reachOf(a) === likeliest));
}
