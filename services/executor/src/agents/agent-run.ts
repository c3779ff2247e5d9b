/** The interface to one agent run, shared by all resource classes. */
import {
  type ExecutorEffect,
  type Operation,
  type RunOutcome,
  isDefinite,
  isFailure,
} from "@quorate/executor";
import {
  OCF_EXIT,
  diskNumberIn,
  diskReportIn,
  exitReason,
  failureCauseOf,
  briefErrorText,
  usesDisk,
} from "@quorate/ocf";
import { type RunResult, type RunningProcess, groupAlive } from "@quorate/runtime";
import { hangReport, hangSummary } from "./describe-hang.ts";
import { type Missing, whatIsMissing } from "./missing-agent.ts";
import { readableStderr } from "./redact.ts";

export type SpawnRequest = Extract<ExecutorEffect, { kind: "spawn" }>;

export interface Ended {
  readonly outcome: RunOutcome;
  /** The id of the agent's process group if it is still alive after being killed. Normally null. */
  readonly lingeringGroup: number | null;
  /** The agent's stdout and stderr, with secrets masked. */
  readonly stdout?: string;
  readonly stderr?: string;
  /** After a timeout: the agent's processes and the machine's load, without secrets. */
  readonly hang?: readonly string[];
  /** Set if the outcome is caused by a missing agent or dependency (see missing-agent.ts). */
  readonly missing?: Missing | null;
}

export interface AgentRun {
  /**
   * The agent's pid, which is also its process group, or null if there is no process. Never
   * rejects.
   */
  readonly pid: Promise<number | null>;
  /** Resolves when the agent run has ended. Never rejects. */
  readonly ended: Promise<Ended>;
  /** Stderr written by the agent's background processes after it exited. Never rejects. */
  readonly lateStderr?: Promise<string>;
  /**
   * Returns true if executor shutdown need not wait for this run, because the run can be retried
   * later. Default: false.
   */
  readonly mayBeLeft?: () => boolean;
  kill(): void;
}

/** Runs the agents of one or more classes. */
export type AgentRunner = (request: SpawnRequest) => AgentRun;

export function settled(outcome: RunOutcome, missing: Missing | null = null): AgentRun {
  const ended = { outcome, lingeringGroup: null, missing };
  return { pid: Promise.resolve(null), ended: Promise.resolve(ended), kill: () => {} };
}

type Asked = Pick<SpawnRequest, "operation" | "active">;

/**
 * Returns the result for a missing agent. The exit code shows the scheduler that the resource
 * cannot be active on this node.
 */
export function notInstalled(what: string, request: Asked): AgentRun {
  const outcome: RunOutcome = {
    status: "done",
    rc: OCF_EXIT.notInstalled,
    exitReason: `${what} is not installed`,
  };
  if (request.operation.task !== "stop") return settled(outcome, "agent");
  return settled(stopWithoutAgent(request, outcome.exitReason), request.active ? "agent" : null);
}

/**
 * Returns the outcome of a stop whose agent is missing. The outcome is never an ordinary stop
 * failure, because a stop failure would get the node fenced.
 */
function stopWithoutAgent({ operation, active }: Asked, why: string): RunOutcome {
  return active ? neverRun(operation, why) : { status: "done", rc: OCF_EXIT.ok, exitReason: "" };
}

/**
 * Returns the outcome for an operation whose agent never ran, so the resource is unchanged. If the
 * operation was a stop, the resource may still be running; the cluster then blocks the resource and
 * does not fence the node.
 */
export function neverRun({ task }: Operation, why: string): RunOutcome {
  const rest =
    task === "stop"
      ? "; the resource may still be running and is blocked until you fix this and clean it up"
      : "";
  return { status: "error", rc: OCF_EXIT.neverRun, exitReason: `${why}${rest}` };
}

/** Wraps a single process as an agent run. `code` maps its exit code to an OCF code. */
export function processRun(
  process: RunningProcess,
  request: Asked,
  code: (exitCode: number) => number = (exitCode) => exitCode,
): AgentRun {
  const { operation } = request;
  const readable = (stderr: string): string => readableStderr(stderr, operation.parameters);
  const outcome = (result: RunResult): RunOutcome => {
    const said = withCause(outcomeOf(result, operation, code), result, operation);
    const disk = usesDisk(operation.agent) ? diskReportIn(result.stdout) : null;
    const diskNumber = disk === null ? null : diskNumberIn(result.stdout);
    if (disk !== null) return { ...said, disk, ...(diskNumber !== null && { diskNumber }) };
    const noAgent = result.spawnError !== null && said.status === "done";
    return noAgent && operation.task === "stop" ? stopWithoutAgent(request, said.exitReason) : said;
  };
  const ended = process.result.then((result) => ({
    outcome: outcome(result),
    lingeringGroup:
      result.timedOut && process.pid > 0 && groupAlive(process.pid) ? process.pid : null,
    stdout: readable(result.stdout),
    stderr: readable(result.stderr),
    hang: result.evidence === undefined ? [] : hangReport(result.evidence, operation.parameters),
    missing: operation.task === "stop" && !request.active ? null : whatIsMissing(result),
  }));
  const lateStderr = process.lateStderr.then(readable);
  const pid = process.started.then((started) => (started > 0 ? started : null));
  return { pid, ended, lateStderr, kill: () => process.kill() };
}

function withCause(outcome: RunOutcome, result: RunResult, { agent, task }: Operation): RunOutcome {
  if ((task !== "start" && task !== "promote") || outcome.rc === OCF_EXIT.ok) return outcome;
  const { stdout, stderr } = result;
  const cause = failureCauseOf({ agent, rc: outcome.rc, stdout, stderr });
  return cause === null ? outcome : { ...outcome, cause };
}

export function outcomeOf(
  result: RunResult,
  operation: Operation,
  code: (exitCode: number) => number,
): RunOutcome {
  if (result.spawnError !== null) return unspawned(result, operation);
  const stderr = readableStderr(result.stderr, operation.parameters);
  const resource = operation.resource.replace(/:\d+$/, "");
  const said = briefErrorText(stderr, `see \`quorate resource log ${resource}\``);
  const last = said === "" ? "" : `; last output: ${said}`;
  if (result.timedOut) {
    const { evidence } = result;
    const summary = evidence === undefined ? "" : hangSummary(evidence, operation.parameters);
    const where = summary === "" ? "" : `; ${summary}`;
    return {
      status: "timeout",
      rc: OCF_EXIT.error,
      exitReason: `${operation.task} timed out after ${operation.timeoutMs} ms${where}${last}`,
    };
  }
  if (result.code === null)
    return {
      status: "error",
      rc: OCF_EXIT.error,
      exitReason: `the agent was killed by ${result.signal ?? "a signal"}${last}`,
    };
  const rc = code(result.code);
  // If the agent gives no exit reason, fall back to the last line of stderr, but only for a
  // failure.
  const failed = !isDefinite(rc) || isFailure({ operation, status: "done", rc });
  return { status: "done", rc, exitReason: failed ? said : exitReason(stderr) };
}

function unspawned({ spawnError, timedOut }: RunResult, operation: Operation): RunOutcome {
  const error = spawnError ?? "";
  if (timedOut)
    return {
      status: "timeout",
      rc: OCF_EXIT.error,
      exitReason: `could not start the agent within ${operation.timeoutMs} ms: ${error}`,
    };
  if (error.includes("ENOENT"))
    return {
      status: "done",
      rc: OCF_EXIT.notInstalled,
      exitReason: "the agent or its interpreter is not installed",
    };
  if (error.includes("EACCES"))
    return {
      status: "done",
      rc: OCF_EXIT.insufficientPrivileges,
      exitReason: "the agent is not executable",
    };
  return neverRun(operation, `the agent could not be run: ${error}`);
}
