/** Agents of class `ocf`: `<directory>/<provider>/<type> ACTION`, parameters in the environment. */
import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type AgentHost, agentCandidates, operationEnvironment } from "@quorate/ocf";
import {
  type ProcessStarter,
  type RunResult,
  readAgentEnvironment,
  runProcess,
  withAgentEnvironment,
} from "@quorate/runtime";
import { type AgentHelpers, NO_HELPERS } from "../tools/agent-helpers.ts";
import { type AgentRunner, notInstalled, processRun } from "./agent-run.ts";
import { runMarker } from "./leftover.ts";
import { runPatiently } from "./patient-run.ts";
import { createPrivateValueHider } from "./private-output.ts";

/**
 * No separators and no leading dot: a name from the CIB never leads out of the agents' directories.
 */
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.+-]*$/;

/** Agents leave some of their work to the background, such as announcing an address. */
const LATE_MS = 60_000;
const META_DATA_LIMITS = { timeoutMs: 2_000, outputLimit: 1_048_576 };

export interface OcfRunnerOptions {
  readonly directories: readonly string[];
  readonly host: AgentHost;
  readonly helpers?: AgentHelpers;
  /** See agent-tools.ts. Default: agents find what is installed. */
  readonly tools?: () => Readonly<Record<string, string>>;
  /** File with variables for all agents. Default: none. */
  readonly environment?: string;
  /** Default: `runProcess`. */
  readonly start?: ProcessStarter["run"];
}

export function createOcfRunner(options: OcfRunnerOptions): AgentRunner {
  const {
    directories,
    host,
    helpers = NO_HELPERS,
    tools = () => ({}),
    environment = "",
    start,
  } = options;
  const hidePrivateValues = createPrivateValueHider();
  return ({ operation, session, callId, active }) => {
    const { provider, type } = operation.agent;
    const command = findAgent(directories, agentCandidates(operation.agent));
    if (command === null)
      return notInstalled(`agent ocf:${provider ?? "heartbeat"}:${type}`, { operation, active });
    const env = {
      ...withAgentEnvironment(
        operationEnvironment(operation, host),
        readAgentEnvironment(environment),
      ),
      ...tools(),
      ...helpers.environment(command),
      ...runMarker({ session, callId }),
    };
    const { task, timeoutMs } = operation;
    const run = {
      command: inItsFolder(command),
      args: [task],
      env,
      timeoutMs,
      lateMs: LATE_MS,
      cwd: "/",
    };
    const askMetaData = (): Promise<RunResult> => {
      const call = { ...operation, task: "meta-data", intervalMs: 0, parameters: {} };
      const plain = { command: run.command, env: operationEnvironment(call, host), cwd: "/" };
      return (start ?? runProcess)({ ...plain, args: [call.task], ...META_DATA_LIMITS }).result;
    };
    const output = { command, parameters: operation.parameters, askMetaData };
    return processRun(hidePrivateValues(runPatiently(run, start), output), { operation, active });
  };
}

/** A shell takes an empty file, which a power cut can leave, for a program that succeeds. */
function isAgent(file: string): boolean {
  return existsSync(file) && statSync(file, { throwIfNoEntry: false })?.size !== 0;
}

/**
 * Its path without links to folders: an agent that runs while a link is switched to another version
 * goes on finding its own libraries. Its own name stays, which may be a link that tells it what to
 * do.
 */
function inItsFolder(file: string): string {
  try {
    return join(realpathSync(dirname(file)), basename(file));
  } catch {
    return file; // it has gone just now
  }
}

/**
 * Looked up at each run: agents come and go with packages. The first name that is there wins, in
 * the first directory that has it.
 */
function findAgent(
  directories: readonly string[],
  candidates: readonly { readonly provider: string; readonly type: string }[],
): string | null {
  for (const { provider, type } of candidates) {
    if (!NAME.test(provider) || !NAME.test(type)) continue;
    const path = directories.map((directory) => join(directory, provider, type)).find(isAgent);
    if (path !== undefined) return path;
  }
  return null;
}
