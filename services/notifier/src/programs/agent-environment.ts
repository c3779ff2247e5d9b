/** The base environment of alert agents, independent of the event. */
import { AGENT_PATH } from "@quorate/ocf";
import {
  type QuorateConfig,
  findShippedFiles,
  readAgentEnvironment,
  toolEnvironment,
  withAgentEnvironment,
} from "@quorate/runtime";

/**
 * Returns a function that builds the environment. Call that function for every agent run, because
 * the agents' environment file may change.
 */
export function agentEnvironment({ paths }: QuorateConfig): () => Readonly<Record<string, string>> {
  const shipped = findShippedFiles(paths.ocfAgents);
  const places = { run: paths.run, programs: import.meta.dirname, path: AGENT_PATH };
  const tools = shipped === null ? { PATH: AGENT_PATH } : toolEnvironment({ shipped, ...places });
  return () => ({
    ...withAgentEnvironment({ LC_ALL: "C" }, readAgentEnvironment(paths.agentEnvironment)),
    ...tools,
  });
}
