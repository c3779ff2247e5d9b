/** One run of an agent of whatever class, as the executor's loop sees it. */
import {
  type ExecutorEffect,
  type Operation,
  type RunOutcome,
  isDefinite,
  isFailure,
} from "@quorate/executor";
import { OCF_EXIT, exitReason, lastWords } from "@quorate/ocf";
import { type RunResult, type RunningProcess, groupAlive } from "@quorate/runtime";
import { type Missing, whatIsMissing } from "./missing-agent.ts";
import { readableStderr } from "./redact.ts";

export type SpawnRequest = Extract<ExecutorEffect, { kind: "spawn" }>;

export interface Ended {
  readonly outcome: RunOutcome;
  /** Group that is still alive although it was killed; null as a rule. */
  readonly lingeringGroup: number | null;
  /** What the agent wrote to stderr, without secrets. */
  readonly stderr?: string;
  /** Why the outcome tells nothing of the resource: see missing-agent.ts. Default: it does. */
  readonly missing?: Missing | null;
}

export interface AgentRun {
  /** Process, and process group, of the agent; null when it is none. Never rejects. */
  readonly pid: Promise<number | null>;
  /** Never rejects. */
  readonly ended: Promise<Ended>;
  /** The same of what went on in the background when the agent had ended. Never rejects. */
  readonly lateStderr?: Promise<string>;
  /** Nothing runs, and it is enough to begin again later. Default: false. */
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
 * An agent that is not there: the code tells the scheduler that it cannot be active here either.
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

/** Either way it is no failed stop: for that the node would be fenced. */
function stopWithoutAgent({ operation, active }: Asked, why: string): RunOutcome {
  return active ? neverRun(operation, why) : { status: "done", rc: OCF_EXIT.ok, exitReason: "" };
}

/**
 * Its resource is as it was. After a stop that never began it may run: it is left alone, and its
 * node too.
 */
function neverRun({ task }: Operation, why: string): RunOutcome {
  const rest =
    task === "stop"
      ? "; the resource may still run, and is left as it is until that is mended and it is cleaned up"
      : "";
  return { status: "error", rc: OCF_EXIT.neverRun, exitReason: `${why}${rest}` };
}

/** A run that is one process. `code` turns its exit code into an OCF one. */
export function processRun(
  process: RunningProcess,
  request: Asked,
  code: (exitCode: number) => number = (exitCode) => exitCode,
): AgentRun {
  const { operation } = request;
  const readable = (stderr: string): string => readableStderr(stderr, operation.parameters);
  const outcome = (result: RunResult): RunOutcome => {
    const said = outcomeOf(result, operation, code);
    const noAgent = result.spawnError !== null && said.status === "done";
    return noAgent && operation.task === "stop" ? stopWithoutAgent(request, said.exitReason) : said;
  };
  const ended = process.result.then((result) => ({
    outcome: outcome(result),
    lingeringGroup:
      result.timedOut && process.pid > 0 && groupAlive(process.pid) ? process.pid : null,
    stderr: readable(result.stderr),
    missing: operation.task === "stop" && !request.active ? null : whatIsMissing(result),
  }));
  const lateStderr = process.lateStderr.then(readable);
  const pid = process.started.then((started) => (started > 0 ? started : null));
  return { pid, ended, lateStderr, kill: () => process.kill() };
}

export function outcomeOf(
  result: RunResult,
  operation: Operation,
  code: (exitCode: number) => number,
): RunOutcome {
  if (result.spawnError !== null) return unspawned(result, operation);
  const stderr = readableStderr(result.stderr, operation.parameters);
  const said = lastWords(stderr);
  const last = said === "" ? "" : `; it last said: ${said}`;
  if (result.timedOut)
    return {
      status: "timeout",
      rc: OCF_EXIT.error,
      exitReason: `${operation.task} did not end within ${operation.timeoutMs} ms${last}`,
    };
  if (result.code === null)
    return {
      status: "error",
      rc: OCF_EXIT.error,
      exitReason: `the agent was ended by ${result.signal ?? "a signal"}${last}`,
    };
  const rc = code(result.code);
  // What an agent says beside a good result explains nothing.
  const failed = !isDefinite(rc) || isFailure({ operation, status: "done", rc });
  return { status: "done", rc, exitReason: failed ? said : exitReason(stderr) };
}

function unspawned({ spawnError, timedOut }: RunResult, operation: Operation): RunOutcome {
  const error = spawnError ?? "";
  if (timedOut)
    return {
      status: "timeout",
      rc: OCF_EXIT.error,
      exitReason: `no agent could be run here for ${operation.timeoutMs} ms: ${error}`,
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
      exitReason: "the agent may not be executed",
    };
  return neverRun(operation, `the agent could not be run: ${error}`);
}
