/** Finds the private parameters of the agents that a CIB uses, by asking those on this node. */
import { type PrivateParameters, type XmlElement, resourcesOf } from "@quorate/cib";
import { builtInDeviceParameters } from "@quorate/fencing-gateway";
import { type Run, createPrivateParameterReader } from "@quorate/machine";
import type { QuorateConfig } from "@quorate/runtime";

/** Never rejects. Agents that `root` does not use are unknown to the result. */
export type AgentSecrets = (root: XmlElement) => Promise<PrivateParameters>;

/** For a service that asks no agent: every parameter may be private. */
export const UNKNOWN_AGENTS: AgentSecrets = () => Promise.resolve(() => "unknown");

export function createAgentSecrets(
  { node, paths }: Pick<QuorateConfig, "node" | "paths">,
  run: Run,
): AgentSecrets {
  const isBuiltIn = (type: string): boolean => builtInDeviceParameters(type) !== null;
  const read = createPrivateParameterReader({ node, paths, run, isBuiltIn });
  return (root) => read(resourcesOf(root));
}
