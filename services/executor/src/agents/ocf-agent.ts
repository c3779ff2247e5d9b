/**
 * Runs `ocf` agents as `<directory>/<provider>/<type> ACTION`, with parameters in the environment.
 */
import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import {
  type AgentHost,
  DISK_REPORT_VARIABLE,
  agentCandidates,
  operationEnvironment,
  usesDisk,
} from "@quorate/ocf";
import {
  type ProcessStarter,
  type RunResult,
  readAgentEnvironment,
  runProcess,
  withAgentEnvironment,
} from "@quorate/runtime";
import { type AgentHelpers, NO_HELPERS } from "../tools/send-arp-fallback.ts";
import { type AgentRunner, notInstalled, processRun } from "./agent-run.ts";
import { captureHang } from "./capture-hang.ts";
import { withGuard } from "./agent-guards.ts";
import { runMarker } from "./reap-leftover-agents.ts";
import { createReloadReporter } from "./report-reload-support.ts";
import { spawnWithRetry } from "./spawn-with-retry.ts";
import { createPrivateValueHider } from "./redact-private-parameters.ts";

/**
 * A valid provider or agent name has no path separator and no leading dot, so that a name from the
 * CIB cannot escape the agent directories.
 */
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.+-]*$/;

/**
 * How long to keep reading stderr after the agent exits. Agents do some work in the background,
 * such as announcing an address.
 */
const LATE_MS = 60_000;
const META_DATA_TIMEOUT_MS = 2_000;
const META_DATA_BYTES_MAX = 1_048_576;

export interface OcfRunnerOptions {
  readonly directories: readonly string[];
  readonly host: AgentHost;
  readonly helpers?: AgentHelpers;
  /** The directory of Quorate's own agent files. Default: none, so no agent is guarded. */
  readonly shipped?: string | null;
  /**
   * Returns the environment variables that make agents use Quorate's versions of Pacemaker's tools
   * (see agent-tools.ts). Default: no variables, so agents use the tools installed on the system.
   */
  readonly tools?: () => Readonly<Record<string, string>>;
  /** Path of a file with environment variables for all agents. Default: none. */
  readonly environment?: string;
  /** Starts a process. Default: `runProcess`. */
  readonly start?: ProcessStarter["run"];
}

export function createOcfRunner(options: OcfRunnerOptions): AgentRunner {
  const {
    directories,
    host,
    helpers = NO_HELPERS,
    shipped = null,
    tools = () => ({}),
    environment = "",
    start,
  } = options;
  const hidePrivateValues = createPrivateValueHider();
  const reportReloadSupport = createReloadReporter();
  return (request) => {
    const { operation, active, secrets = {} } = request;
    const parameters = { ...operation.parameters, ...secrets };
    const { provider, type } = operation.agent;
    const command = findAgent(directories, agentCandidates(operation.agent));
    if (command === null)
      return notInstalled(`agent ocf:${provider ?? "heartbeat"}:${type}`, { operation, active });
    const env = {
      ...withAgentEnvironment(
        operationEnvironment({ ...operation, parameters }, host),
        readAgentEnvironment(environment),
      ),
      ...tools(),
      ...helpers.environment(command),
      ...runMarker(request),
      ...(usesDisk(operation.agent) && { [DISK_REPORT_VARIABLE]: "1" }),
    };
    const { task, timeoutMs } = operation;
    const resolved = withResolvedDirectory(command);
    const run = {
      ...withGuard(resolved, { found: command, task, shipped }),
      env,
      timeoutMs,
      inspect: captureHang,
      lateMs: LATE_MS,
      cwd: "/",
    };
    const askMetaData = (limitMs: number = META_DATA_TIMEOUT_MS): Promise<RunResult> => {
      const call = { ...operation, task: "meta-data", intervalMs: 0, parameters: {} };
      const plain = { command: resolved, env: operationEnvironment(call, host), cwd: "/" };
      const limits = { timeoutMs: limitMs, outputLimit: META_DATA_BYTES_MAX };
      return (start ?? runProcess)({ ...plain, args: [call.task], ...limits }).result;
    };
    const output = { command, parameters, secretNames: Object.keys(secrets), askMetaData };
    const agent = hidePrivateValues(spawnWithRetry(run, start), output);
    const question = { command, operation, askMetaData };
    return reportReloadSupport(processRun(agent, { operation, active }), question);
  };
}

/**
 * True if the file exists and is not empty. A power cut can leave an empty file behind, and a shell
 * would run it as a successful script.
 */
function isAgent(file: string): boolean {
  return existsSync(file) && statSync(file, { throwIfNoEntry: false })?.size !== 0;
}

/**
 * Resolves symlinks in the directory part, so that a running agent still finds its own libraries if
 * a symlink is switched to another version. Keeps the file name, because some agents behave
 * differently depending on the name they are called by.
 */
function withResolvedDirectory(file: string): string {
  try {
    return join(realpathSync(dirname(file)), basename(file));
  } catch {
    return file; // the directory was just removed
  }
}

/**
 * Returns the path of the first candidate agent that is installed, searching the directories in
 * order. The result is not cached, because package installations add and remove agents.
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
