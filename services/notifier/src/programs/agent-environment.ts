/** What alert agents find in their environment, whatever they are told. */
import { AGENT_PATH } from "@quorate/ocf";
import {
  type QuorateConfig,
  findShippedFiles,
  readAgentEnvironment,
  toolEnvironment,
  withAgentEnvironment,
} from "@quorate/runtime";

/** To be asked for each run: the file with variables for all agents may change. */
export function agentEnvironment({ paths }: QuorateConfig): () => Readonly<Record<string, string>> {
  const shipped = findShippedFiles(paths.ocfAgents);
  const places = { run: paths.run, programs: import.meta.dirname, path: AGENT_PATH };
  const tools = shipped === null ? { PATH: AGENT_PATH } : toolEnvironment({ shipped, ...places });
  return () => ({
    ...withAgentEnvironment({ LC_ALL: "C" }, readAgentEnvironment(paths.agentEnvironment)),
    ...tools,
  });
}
