/**
 * Runs read-only actions (`meta-data`, `validate-all`) of the locally installed OCF agents. Source:
 * OCF Resource Agent API 1.1.
 */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type XmlElement, agentName, attribute, similarName } from "@quorate/cib";
import {
  AGENT_FILE,
  type AgentPlaces,
  findOcfAgent,
  ocfEnvironment,
} from "@quorate/machine/agents";
import { type AgentMetaData, type CandidateName, parseMetaData } from "@quorate/ocf";
import { type RunResult, runProcess } from "@quorate/runtime/agents";
import { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";
import { agentDirectoriesOf } from "./agent-directories.ts";

/**
 * Timeout for `meta-data`, which normally takes milliseconds but can take seconds on a busy
 * machine.
 */
const TIMEOUT_MS = 10_000;
/** The maximum number of distinct agents to query. Normal configurations use far fewer. */
const AGENTS_MAX = 32;

export interface OcfAnswer {
  /** The agent's metadata, or null if the agent is not installed or returns no valid metadata. */
  readonly metaData: AgentMetaData | null;
  /** A similar installed agent to suggest if this agent is not installed. */
  readonly similar: string | null;
}

/** Metadata cache for the current command, keyed by agent name. */
const cache = new WeakMap<AgentEnvironment, Map<string, Promise<OcfAnswer>>>();

/** Queries the OCF agents used by `definitions`. Returns the answers by agent name. */
export async function askOcfAgents(
  environment: AgentEnvironment,
  definitions: readonly XmlElement[],
): Promise<ReadonlyMap<string, OcfAnswer>> {
  const isAsking = environment.agentDirectories?.length !== 0;
  const asked = definitions.filter((one) => isAsking && attribute(one, "class") === "ocf");
  if (asked.length === 0) return new Map();
  const byName = new Map(asked.map((one) => [agentName(one), one]));
  const known = cache.get(environment) ?? new Map<string, Promise<OcfAnswer>>();
  cache.set(environment, known);
  const [places, remote] = [
    await agentDirectoriesOf(environment),
    await remoteAgentsOf(environment),
  ];
  return new Map(
    await Promise.all(
      [...byName].slice(0, AGENTS_MAX).map(async ([name, definition]) => {
        const answer =
          known.get(name) ??
          remote?.describe(name).then((metaData) => ({ metaData, similar: null })) ??
          ask(definition, places);
        known.set(name, answer);
        return [name, await answer] as const;
      }),
    ),
  );
}

async function ask(definition: XmlElement, places: AgentPlaces): Promise<OcfAnswer> {
  const run = await runAgent(definition, places, {
    task: "meta-data",
    timeoutMs: TIMEOUT_MS,
    parameters: {},
  });
  if (run === null) {
    const similar = await similarAgent(nameOf(definition), places.resourceAgents);
    return { metaData: null, similar };
  }
  const read = run.code === 0 ? parseMetaData(run.stdout) : null;
  return { metaData: read?.ok === true ? read.value : null, similar: null };
}

interface AgentTask {
  /** The agent action to run. Only read-only actions are allowed. */
  readonly task: "meta-data" | "validate-all";
  readonly timeoutMs: number;
  readonly parameters: Readonly<Record<string, string>>;
}

/**
 * Runs an OCF agent with the environment variables that the executor would set. Returns null if the
 * agent is not installed.
 */
export async function runOcfAgent(
  environment: AgentEnvironment,
  definition: XmlElement,
  task: AgentTask,
): Promise<RunResult | null> {
  if ((await remoteAgentsOf(environment)) !== null) return null;
  return runAgent(definition, await agentDirectoriesOf(environment), task);
}

async function runAgent(
  definition: XmlElement,
  places: AgentPlaces,
  { task, timeoutMs, parameters }: AgentTask,
): Promise<RunResult | null> {
  const agent = nameOf(definition);
  const command = await findOcfAgent(agent, places.resourceAgents);
  if (command === null) return null;
  const resource = attribute(definition, "id") ?? "";
  const call = { resource, agent, task, intervalMs: 0, timeoutMs, parameters, meta: {} };
  const env = ocfEnvironment(call, places);
  return runProcess({ command, args: [task], env, cwd: "/", timeoutMs }).result;
}

function nameOf(definition: XmlElement): CandidateName {
  return {
    provider: attribute(definition, "provider") ?? "heartbeat",
    type: attribute(definition, "type") ?? "",
  };
}

/**
 * Suggests an installed agent with a similar name. Returns null if no installed OCF provider has
 * the same or a similar name as `provider`: the CIB may then be meant for other machines.
 */
async function similarAgent(
  { provider, type }: CandidateName,
  directories: readonly string[],
): Promise<string | null> {
  const providers = await namesIn(directories);
  const near = similarName(provider, providers);
  if (near === null) return null;
  const typesOf = (one: string): Promise<readonly string[]> =>
    namesIn(directories.map((directory) => join(directory, one)));
  for (const other of [near, ...providers]) {
    if ((await typesOf(other)).includes(type)) return `ocf:${other}:${type}`;
  }
  const similar = similarName(type, await typesOf(near));
  return similar === null ? null : `ocf:${near}:${similar}`;
}

/** Lists the files and subdirectories with valid agent names, sorted and without duplicates. */
export async function namesIn(directories: readonly string[]): Promise<readonly string[]> {
  const names = await Promise.all(directories.map((one) => readdir(one).catch(() => [])));
  return [...new Set(names.flat())].filter((name) => AGENT_FILE.test(name)).toSorted();
}
