/**
 * Only a membership change adds a node. The scheduler would take any other new `<node>` for a
 * member that was never seen, and fence it, although its machine may have another job by now.
 */
import { type Cib, configuredNodes } from "@quorate/cib";
import type { NodeName } from "@quorate/core";

/**
 * Returns one line for each node that `after` lists, and that is neither in `before` nor a member.
 * A ping node is never fenced, and does not count.
 */
export function addedNodeErrors(
  { before, after }: { readonly before: Cib; readonly after: Cib },
  isMember: (node: NodeName) => boolean,
): readonly string[] {
  return [...nodeNames(after).difference(nodeNames(before))]
    .filter((node) => !isMember(node))
    .map(
      (node) =>
        `/cib/configuration/nodes: ${node} is not a member of the cluster. ` +
        "Remove its entry from the change, or add the node with `quorate join` first",
    );
}

function nodeNames({ root }: Cib): ReadonlySet<NodeName> {
  const nodes = configuredNodes(root).filter(({ attributes }) => attributes["type"] !== "ping");
  return new Set(nodes.map(({ attributes }) => attributes["uname"] ?? ""));
}
