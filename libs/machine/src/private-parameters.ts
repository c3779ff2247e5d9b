/** Queries the agents on this machine for the parameters that they mark as private. */
import { stat } from "node:fs/promises";
import { type CandidateName, privateParameterNames } from "@quorate/ocf";
import type { QuorateConfig } from "@quorate/runtime";
import { METADATA_LENGTH_MAX } from "./agent-validator.ts";
import {
  AGENT_FILE,
  agentPlacesOf,
  fenceEnvironment,
  findExecutable,
  findOcfAgent,
  ocfEnvironment,
} from "./agents.ts";
import { type Inspector, type Run, createInspector } from "./read-only-command-runner.ts";

/** A primitive or template of the CIB. Its `class`, `provider` and `type` name the agent. */
export interface AgentDefinition {
  readonly attributes: Readonly<Record<string, string>>;
}

/**
 * The names of an agent's private parameters, or "unknown" if the agent is not installed here or
 * did not answer.
 */
export type PrivateNames = ReadonlySet<string> | "unknown";

/**
 * Queries the agents, and resolves with a function that returns the private parameters of a given
 * agent. Never rejects.
 */
export type ReadPrivateParameters = (
  agents: readonly AgentDefinition[],
) => Promise<(agent: AgentDefinition) => PrivateNames>;

export interface PrivateParameterOptions {
  readonly node: string;
  readonly paths: QuorateConfig["paths"];
  readonly run: Run;
  /** True for a fence agent that is part of Quorate and so has no program. */
  readonly isBuiltIn: (type: string) => boolean;
}

interface Answer {
  /** Identifies the version of the agent's file. */
  readonly stamp: string;
  readonly names: Promise<PrivateNames>;
  /** An agent that did not answer is asked again after this time. */
  retryAtMs: number;
}

const NONE: ReadonlySet<string> = new Set();
/**
 * The time limit for starting agent queries in one call. Agents that were not queried in time count
 * as "unknown" until the next call.
 */
const START_LIMIT_MS = 2_000;
const ANSWER_TIMEOUT_MS = 3_000;
const RETRY_MS = 60_000;

/** Creates a reader that caches each agent's answer until the agent's file changes. */
export function createPrivateParameterReader(
  options: PrivateParameterOptions,
): ReadPrivateParameters {
  const { node, paths, run, isBuiltIn } = options;
  const places = agentPlacesOf({ node, paths });
  const answers = new Map<string, Answer>();

  async function namesOf(agent: AgentDefinition, inspector: Inspector): Promise<PrivateNames> {
    const { class: standard, provider = "heartbeat", type = "" } = agent.attributes;
    const isFenceAgent = standard === "stonith" && AGENT_FILE.test(type) && !isBuiltIn(type);
    if (standard !== "ocf" && !isFenceAgent) return NONE;
    const name = { provider, type };
    const file = isFenceAgent
      ? await findExecutable(type, places.fenceAgents)
      : await findOcfAgent(name, places.resourceAgents);
    const status = file === null ? null : await stat(file).catch(() => null);
    if (file === null || status === null) return "unknown";
    const stamp = `${status.ino} ${status.size} ${status.mtimeMs}`;
    const known = answers.get(file);
    if (known?.stamp === stamp && performance.now() < known.retryAtMs) return known.names;
    const names = ask(inspector, file, isFenceAgent ? null : name);
    const answer = { stamp, names, retryAtMs: Infinity };
    answers.set(file, answer);
    if ((await names) === "unknown") answer.retryAtMs = performance.now() + RETRY_MS;
    return names;
  }

  /**
   * Reads the names of the private parameters from one agent's metadata. `ocf` is null for a fence
   * agent.
   */
  async function ask(
    inspector: Inspector,
    file: string,
    ocf: CandidateName | null,
  ): Promise<PrivateNames> {
    const timeoutMs = ANSWER_TIMEOUT_MS;
    const call = { resource: "", task: "meta-data", intervalMs: 0, timeoutMs, parameters: {} };
    const env =
      ocf === null
        ? fenceEnvironment(places)
        : ocfEnvironment({ ...call, agent: ocf, meta: {} }, places);
    const args = ocf === null ? ["-o", "metadata"] : ["meta-data"];
    const limits = { timeoutMs, outputLimit: METADATA_LENGTH_MAX };
    const { stdout } = await inspector.call(file, args, { env, ...limits });
    return privateParameterNames(stdout) ?? "unknown";
  }

  return async (agents) => {
    const inspector = createInspector(run, START_LIMIT_MS);
    const distinct = new Map(agents.map((agent) => [keyOf(agent), agent]));
    const byKey = new Map<string, PrivateNames>();
    await inspector.each(distinct, async ([key, one]) =>
      byKey.set(key, await namesOf(one, inspector)),
    );
    return (agent) => byKey.get(keyOf(agent)) ?? "unknown";
  };
}

function keyOf({ attributes: { class: standard, provider, type } }: AgentDefinition): string {
  return `${standard}:${provider}:${type}`;
}
