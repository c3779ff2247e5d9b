/** Finds the private parameters of the agents in a CIB, from the locally installed agents. */
import { type PrivateParameters, type XmlElement, resourcesOf } from "@quorate/cib";
import { builtInDeviceParameters } from "@quorate/fencing-gateway";
import { type Run, createPrivateParameterReader } from "@quorate/machine";
import type { QuorateConfig } from "@quorate/runtime";

/**
 * Looks up the private parameters of the agents that the CIB `root` uses. The returned function
 * gives "unknown" for any other agent. Never rejects.
 */
export type AgentSecrets = (root: XmlElement) => Promise<PrivateParameters>;

/** The fallback that queries no agent, and so treats every parameter as possibly private. */
export const UNKNOWN_AGENTS: AgentSecrets = () => Promise.resolve(() => "unknown");

export function createAgentSecrets(
  { node, paths }: Pick<QuorateConfig, "node" | "paths">,
  run: Run,
): AgentSecrets {
  const isBuiltIn = (type: string): boolean => builtInDeviceParameters(type) !== null;
  const read = createPrivateParameterReader({ node, paths, run, isBuiltIn });
  return (root) => read(resourcesOf(root));
}
