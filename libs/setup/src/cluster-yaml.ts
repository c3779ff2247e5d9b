/**
 * quorate.yaml of a node whose addresses and keys belong to the cluster: `quorate init` and `join`.
 */
import type { NodeName } from "@quorate/core";
import { yamlScalar } from "./yaml-scalar.ts";

/** Settings of this node only, if it has any, go below. */
export function clusterYaml({
  cluster,
  node,
}: {
  readonly cluster: string;
  readonly node: NodeName;
}): string {
  return `# Settings of this node only; deploy/quorate.yaml of Quorate explains every key. The addresses of all
# nodes belong to the cluster: see \`quorate network\`.
cluster: ${yamlScalar(cluster)}
node: ${yamlScalar(node)}
secure: true
paths:
  ocfAgents: [ /usr/lib/ocf/resource.d, /usr/share/quorate/ocf ]
`;
}
