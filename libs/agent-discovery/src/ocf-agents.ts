/**
 * What the OCF agents that are installed here say of themselves: they are asked for their
 * meta-data, and for nothing else. Source: OCF Resource Agent API 1.1.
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
import type { CliEnvironment } from "@quorate/cli";
import { agentPlaces } from "./agent-directories.ts";

/** An agent says what it is in some milliseconds, and on a busy machine in seconds. */
const TIMEOUT_MS = 10_000;
/** A configuration with more kinds of agents is no ordinary one. */
const AGENTS_MAX = 32;

export interface OcfAnswer {
  /** Null: the agent is not here, or does not say. */
  readonly metaData: AgentMetaData | null;
  /** Of an agent that is not here: the one that may have been meant. */
  readonly similar: string | null;
}

/** What was told in this call of the command, by agent. */
const told = new WeakMap<CliEnvironment, Map<string, Promise<OcfAnswer>>>();

/** By the names of the agents; `definitions` name theirs. */
export async function askOcfAgents(
  environment: CliEnvironment,
  definitions: readonly XmlElement[],
): Promise<ReadonlyMap<string, OcfAnswer>> {
  const isAsking = environment.agentDirectories?.length !== 0;
  const asked = definitions.filter((one) => isAsking && attribute(one, "class") === "ocf");
  if (asked.length === 0) return new Map();
  const byName = new Map(asked.map((one) => [agentName(one), one]));
  const known = told.get(environment) ?? new Map<string, Promise<OcfAnswer>>();
  told.set(environment, known);
  const places = await agentPlaces(environment);
  return new Map(
    await Promise.all(
      [...byName].slice(0, AGENTS_MAX).map(async ([name, definition]) => {
        const answer = known.get(name) ?? ask(definition, places);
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
  /** One that changes nothing. */
  readonly task: "meta-data" | "validate-all";
  readonly timeoutMs: number;
  readonly parameters: Readonly<Record<string, string>>;
}

/** As the executor would run it. Null: it is not here. */
export async function runOcfAgent(
  environment: CliEnvironment,
  definition: XmlElement,
  task: AgentTask,
): Promise<RunResult | null> {
  return runAgent(definition, await agentPlaces(environment), task);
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
 * Null also where the provider is not here: its agents may be on the nodes, as with a CIB that is
 * written on another machine.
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

/** Of files and folders. */
export async function namesIn(directories: readonly string[]): Promise<readonly string[]> {
  const names = await Promise.all(directories.map((one) => readdir(one).catch(() => [])));
  return [...new Set(names.flat())].filter((name) => AGENT_FILE.test(name)).toSorted();
}
