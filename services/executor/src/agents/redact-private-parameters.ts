/**
 * Removes the values of private parameters from an OCF agent's output. The agent's metadata says
 * which parameters are private. Querying the metadata delays the result, so the query runs only if
 * the output contains some parameter's value.
 */
import { readFileSync, statSync } from "node:fs";
import { privateParameterNames } from "@quorate/ocf";
import type { RunResult, RunningProcess } from "@quorate/runtime";
import { LENGTH_MIN, redact, withoutSecrets } from "./redact.ts";

export interface AgentOutput {
  /** Path of the agent. */
  readonly command: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** The parameters that are private whatever the metadata says, because they name secrets. */
  readonly secretNames?: readonly string[];
  /** Runs the agent's `meta-data` action. */
  readonly askMetaData: () => Promise<RunResult>;
}

/** Wraps a running agent so that its output and its command lines have no private values. */
export type HidePrivateValues = (process: RunningProcess, agent: AgentOutput) => RunningProcess;

interface KnownAgent {
  readonly modifiedMs: number;
  readonly mentionsPrivate: boolean;
  /** Names of the private parameters, or null if the metadata has not been read yet. */
  names: ReadonlySet<string> | null;
}

const NONE: ReadonlySet<string> = new Set();
const AGENT_BYTES_MAX = 4 * 1_048_576;

export function createPrivateValueHider(): HidePrivateValues {
  const agents = new Map<string, KnownAgent>();

  function knownAgent(command: string): KnownAgent {
    try {
      const { mtimeMs: modifiedMs, size } = statSync(command);
      const known = agents.get(command);
      if (known?.modifiedMs === modifiedMs) return known;
      const mentionsPrivate = size > AGENT_BYTES_MAX || readFileSync(command).includes("private=");
      const agent = { modifiedMs, mentionsPrivate, names: null };
      agents.set(command, agent);
      return agent;
    } catch {
      return { modifiedMs: 0, mentionsPrivate: true, names: null };
    }
  }

  async function privateNames(
    { command, parameters, askMetaData }: AgentOutput,
    succeeded: boolean,
  ): Promise<ReadonlySet<string>> {
    const agent = knownAgent(command);
    if (agent.names !== null) return agent.names;
    // Skip the metadata query if possible, because it would delay a failover and most agents have
    // no private parameters.
    if (succeeded && !agent.mentionsPrivate) return NONE;
    const { stdout, code, timedOut } = await askMetaData();
    // An agent counts as having no metadata only if the meta-data action ran to completion.
    const isUnknown = timedOut || code === null || agent.mentionsPrivate;
    agent.names = privateParameterNames(stdout) ?? (isUnknown ? null : NONE);
    return agent.names ?? new Set(Object.keys(parameters));
  }

  async function namesToHide(
    texts: readonly string[],
    agent: AgentOutput,
    succeeded: boolean,
  ): Promise<ReadonlySet<string>> {
    const isShown = (value: string): boolean =>
      value.length >= LENGTH_MIN && texts.some((text) => text.includes(value));
    const isAnyShown = Object.values(agent.parameters).some(isShown);
    const names = isAnyShown ? await privateNames(agent, succeeded) : NONE;
    // Truncated output may begin with only the tail of a secret
    return new Set([...names, ...(agent.secretNames ?? [])]);
  }

  async function hideInLateStderr(stderr: string, agent: AgentOutput): Promise<string> {
    const names = await namesToHide([stderr], agent, true);
    return names.size === 0 ? stderr : withoutSecrets(stderr, agent.parameters, names);
  }

  async function hideInResult(result: RunResult, agent: AgentOutput): Promise<RunResult> {
    const { evidence } = result;
    const commands = evidence?.processes.map(({ command }) => command) ?? [];
    const names = await namesToHide(
      [result.stdout, result.stderr, ...commands],
      agent,
      result.code === 0,
    );
    if (names.size === 0) return result;
    const { parameters } = agent;
    const stdout = withoutSecrets(result.stdout, parameters, names);
    const stderr = withoutSecrets(result.stderr, parameters, names);
    if (evidence === undefined) return { ...result, stdout, stderr };
    const processes = evidence.processes.map((one) => ({
      ...one,
      command: redact(one.command, parameters, names),
    }));
    return { ...result, stdout, stderr, evidence: { ...evidence, processes } };
  }

  return (process, agent) => ({
    get pid() {
      return process.pid;
    },
    started: process.started,
    kill: () => process.kill(),
    result: process.result.then((result) => hideInResult(result, agent)),
    lateStderr: process.lateStderr.then((stderr) => hideInLateStderr(stderr, agent)),
  });
}
