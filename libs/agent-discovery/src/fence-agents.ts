/**
 * What the fence agents that are installed here say of themselves (`metadata`): they answer from
 * what they are, and reach no device. Source: ClusterLabs FenceAgentAPI.
 */
import { readdir } from "node:fs/promises";
import { similarName } from "@quorate/cib";
import { type AgentPlaces, fenceEnvironment, findExecutable } from "@quorate/machine/agents";
import { type AgentMetaData, parseMetaData } from "@quorate/ocf";
import { runProcess } from "@quorate/runtime/agents";
import type { CliEnvironment } from "@quorate/cli";
import { agentPlaces } from "./agent-directories.ts";

const PREFIX = "fence_";
export const FENCE_AGENT_NAME: RegExp = /^fence_[A-Za-z0-9_-]{1,64}$/;
const TIMEOUT_MS = 10_000;
/** A configuration with more kinds of agents is no ordinary one. */
const AGENTS_MAX = 16;

/** What was told in this call of the command, by agent. */
const told = new WeakMap<CliEnvironment, Map<string, Promise<AgentMetaData | null>>>();

/** By name. Those that are not here, or do not answer as they should, are left out. */
export async function askFenceAgents(
  environment: CliEnvironment,
  names: readonly string[],
): Promise<ReadonlyMap<string, AgentMetaData>> {
  const agents = [...new Set(names)]
    .filter((name) => FENCE_AGENT_NAME.test(name))
    .slice(0, AGENTS_MAX);
  if (agents.length === 0) return new Map();
  const known = told.get(environment) ?? new Map<string, Promise<AgentMetaData | null>>();
  told.set(environment, known);
  const places = await agentPlaces(environment);
  const answers = await Promise.all(
    agents.map(async (agent) => {
      const answer = known.get(agent) ?? ask(agent, places);
      known.set(agent, answer);
      return [agent, await answer] as const;
    }),
  );
  return new Map(answers.flatMap(([agent, said]) => (said === null ? [] : [[agent, said]])));
}

async function ask(agent: string, places: AgentPlaces): Promise<AgentMetaData | null> {
  const command = await findExecutable(agent, places.fenceAgents);
  if (command === null) return null;
  const { code, stdout } = await runProcess({
    command,
    args: [],
    env: fenceEnvironment(places),
    stdin: "action=metadata\n",
    timeoutMs: TIMEOUT_MS,
  }).result;
  const read = code === 0 ? parseMetaData(stdout) : null;
  return read?.ok === true ? read.value : null;
}

/** Null: it is here, or nothing like it is. */
export async function similarFenceAgent(
  environment: CliEnvironment,
  agent: string,
): Promise<string | null> {
  if (!FENCE_AGENT_NAME.test(agent)) return null;
  const { fenceAgents } = await agentPlaces(environment);
  if ((await findExecutable(agent, fenceAgents)) !== null) return null;
  const files = await Promise.all(fenceAgents.map((one) => readdir(one).catch(() => [])));
  const others = files.flat().filter((name) => FENCE_AGENT_NAME.test(name));
  const bare = others.map((name) => name.slice(PREFIX.length)).toSorted();
  const similar = similarName(agent.slice(PREFIX.length), bare);
  return similar === null ? null : `${PREFIX}${similar}`;
}
