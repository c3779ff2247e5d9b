/**
 * Generates the quorate.yaml that `quorate init` and `quorate join` write. The file lists no
 * addresses or keys, because the cluster manages both.
 */
import type { NodeName } from "@quorate/core";
import { AGENT_DIRECTORIES } from "./defaults.ts";
import { yamlScalar } from "./yaml-scalar.ts";

/**
 * Returns the start of quorate.yaml. Callers may append node-specific settings.
 * A repeated `quorate import` compares this text byte for byte, so do not reword it.
 */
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
  ocfAgents: [ ${AGENT_DIRECTORIES.join(", ")} ]
`;
}
