/**
 * Reads from an agent's metadata whether changed parameters can be applied without a restart.
 * Source: OCF Resource Agent API 1.1, "reload-agent"; Pacemaker Explained, "Reloading Services
 * After a Definition Change".
 */
import type { AgentMetaData } from "./meta-data.ts";

export interface ReloadSupport {
  /** The action that applies changed parameters: `reload-agent`, or `reload` before OCF 1.1. */
  readonly action: string;
  /** The parameters whose change needs a restart all the same. */
  readonly restartParameters: readonly string[];
}

/** The list is stored with every start. An agent with a longer list is restarted instead. */
const NAMES_LENGTH_MAX = 2_048;

/** Returns null if the agent cannot reload. */
export function reloadSupport(agent: AgentMetaData): ReloadSupport | null {
  const [major = 0, minor = 0] = agent.ocfVersion.split(".").map((part) => Number.parseInt(part));
  const isOcf11 = major > 1 || (major === 1 && minor >= 1);
  // Since OCF 1.1, `reload` makes the service read its own files again, and applies no parameters
  const action = isOcf11 ? "reload-agent" : "reload";
  if (!agent.actions.some(({ name }) => name === action)) return null;
  const restartParameters = agent.parameters
    .filter(({ reloadable, uniqueGroup }) => (isOcf11 ? !reloadable : uniqueGroup !== null))
    .map(({ name }) => name);
  // The operation history separates the names by spaces
  if (restartParameters.some((name) => !/^\S+$/.test(name))) return null;
  if (restartParameters.join(" ").length > NAMES_LENGTH_MAX) return null;
  return { action, restartParameters };
}
