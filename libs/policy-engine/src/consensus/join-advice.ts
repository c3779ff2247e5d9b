import type { NodeName } from "@quorate/core";

/**
 * Returns advice on adding the node to a cluster. The advice is generic, because a node outside the
 * cluster cannot know how the cluster is configured.
 */
export function joinAdvice(node: NodeName): string {
  return (
    `run \`quorate token\` on a member, then on ${node} the \`quorate join\` command that it prints. ` +
    `In a cluster configured in files, run on a member: quorate node add ${node}`
  );
}
