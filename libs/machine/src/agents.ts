/**
 * `@quorate/machine/agents`: locates this machine's agents and builds their environment. Keep this
 * module's imports few, because the CLI loads it on every tab completion.
 */
import { access, constants } from "node:fs/promises";
import { join } from "node:path";
import {
  AGENT_PATH,
  type AgentHost,
  type CandidateName,
  agentCandidates,
  operationEnvironment,
} from "@quorate/ocf";
import type { QuorateConfig } from "@quorate/runtime";
import { readAgentEnvironment, withAgentEnvironment } from "@quorate/runtime/agents";

export { inspectUnits } from "./inspect-units.ts";
export { showUnits } from "./show-units.ts";
export { localFamily } from "./local-distribution.ts";

export interface AgentPlaces {
  readonly host: AgentHost;
  readonly resourceAgents: readonly string[];
  readonly fenceAgents: readonly string[];
  /** Path of the file with environment variables for all agents. */
  readonly environmentFile: string;
  /** `paths.data`, which has the shared secrets. */
  readonly data: string;
}

/** Returns the places that a node's configuration names. */
export function agentPlacesOf({ node, paths }: Pick<QuorateConfig, "node" | "paths">): AgentPlaces {
  return {
    host: { node, ocfRoot: paths.ocfRoot, stateDirectory: join(paths.run, "agents") },
    resourceAgents: paths.ocfAgents,
    fenceAgents: paths.fenceAgents,
    environmentFile: paths.agentEnvironment,
    data: paths.data,
  };
}

/**
 * Matches a valid agent file name. Slashes and a leading dot are forbidden, so that a name from the
 * CIB cannot escape the agent directories.
 */
export const AGENT_FILE: RegExp = /^[A-Za-z0-9_][A-Za-z0-9_.+-]*$/;

/** Returns the path of an OCF agent, or null if it is not installed. */
export async function findOcfAgent(
  agent: Parameters<typeof agentCandidates>[0],
  directories: readonly string[],
): Promise<string | null> {
  const isFile = ({ provider, type }: CandidateName): boolean =>
    AGENT_FILE.test(provider) && AGENT_FILE.test(type);
  for (const { provider, type } of agentCandidates(agent).filter(isFile)) {
    const path = await findExecutable(join(provider, type), directories);
    if (path !== null) return path;
  }
  return null;
}

/** Returns the environment variables that the executor would pass to an OCF agent. */
export function ocfEnvironment(
  call: Parameters<typeof operationEnvironment>[0],
  { host, environmentFile }: AgentPlaces,
): Record<string, string> {
  return withAgentEnvironment(
    operationEnvironment(call, host),
    readAgentEnvironment(environmentFile),
  );
}

/** Returns the environment variables that the fencing-gateway would pass to a fence agent. */
export function fenceEnvironment({ environmentFile }: AgentPlaces): Record<string, string> {
  return withAgentEnvironment(
    { PATH: AGENT_PATH, LC_ALL: "C" },
    readAgentEnvironment(environmentFile),
  );
}

export async function findExecutable(
  name: string,
  directories: readonly string[],
): Promise<string | null> {
  for (const directory of directories) {
    const path = join(directory, name);
    if (await isExecutable(path)) return path;
  }
  return null;
}

export function isExecutable(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}
export { inMachineTimeZone, machineTimeZone, timeZoneDefault } from "./machine-time-zone.ts";
