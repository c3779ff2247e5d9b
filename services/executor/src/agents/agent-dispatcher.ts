/**
 * Runs agents for the executor loop, logs their stderr, and kills their leftover processes.
 * Implements the `AgentPort` interface.
 */
import {
  type AgentPort,
  type ReapRequest,
  type RunOutcome,
  type RunningAgent,
  type SpawnRequest,
  levelOf,
} from "@quorate/executor";
import { type Logger, processStartTime } from "@quorate/runtime";
import type { AgentRunner } from "./agent-run.ts";
import {
  type MarkedProcesses,
  findMarked,
  killUntilGone,
  reap,
  reapLooks,
} from "./reap-leftover-agents.ts";

export interface AgentPortOptions {
  readonly run: AgentRunner;
  readonly log: Logger;
  /**
   * This signal is aborted when the executor stops. The next executor process kills any agents that
   * are still running.
   */
  readonly end: AbortSignal;
}

interface AgentOutput {
  readonly outcome: RunOutcome;
  readonly stderr: string;
}

/** Only this many characters from the end of an agent's stderr are logged. */
const STDERR_LENGTH_MAX = 4_096;
/** The error prefixes printed by the shell functions of the resource-agents package. */
const REPORTS_ERROR = /\b(ERROR|CRIT): /;

export function createAgentPort({ run: runAgent, log, end }: AgentPortOptions): AgentPort {
  /**
   * Cached scan of /proc. After an executor restart, every recurring monitor is checked for
   * leftover processes, and one scan serves all these checks.
   */
  let marked: MarkedProcesses | null = null;
  const whenGone = (gone: Promise<void>, onGone: () => void): void => {
    void gone.then(() => {
      if (!end.aborted) onGone();
    });
  };

  return {
    run(request, { onSpawned, onEnded, onGone }): RunningAgent {
      const run = runAgent(request);
      void run.pid.then((pid) => {
        if (pid !== null) onSpawned(pid, processStartTime(pid));
      });
      void run.ended.then(({ outcome, lingeringGroup, stderr = "", hang = [] }) => {
        logHang(log, request, hang);
        logStderr(log, request, { outcome, stderr }, "agent stderr");
        void run.lateStderr?.then((late) => {
          logStderr(log, request, { outcome, stderr: late }, "agent stderr after exit");
        });
        onEnded(outcome, lingeringGroup !== null);
        if (lingeringGroup !== null) whenGone(killUntilGone(lingeringGroup, end), onGone);
      });
      return { kill: () => run.kill(), mayBeLeft: () => run.mayBeLeft?.() === true };
    },
    reapLooks: (session) => reapLooks(session, (marked ??= findMarked())),
    reap(request, onGone) {
      logLeftover(log, request);
      whenGone(
        reap(request, end, () => (marked ??= findMarked())),
        onGone,
      );
    },
  };
}

/**
 * Logs an agent run that the previous executor process left unfinished. Recurring monitors are not
 * logged: each is checked for leftover processes after a restart, but usually has none.
 */
function logLeftover(log: Logger, { operation, callId, pid }: ReapRequest): void {
  const { resource, task, intervalMs } = operation;
  if (intervalMs > 0) return;
  log.warn(
    { resource, task, callId, pid },
    "an agent was still running when the previous executor exited",
  );
}

function logHang(log: Logger, request: SpawnRequest, processes: readonly string[]): void {
  if (processes.length === 0) return;
  const { callId, operation } = request;
  const { resource, task } = operation;
  log.warn({ resource, task, callId, processes }, "agent processes at the timeout");
}

/**
 * Logs the agent's stderr at the same log level as the operation's result, so that successful
 * recurring monitors stay at debug level.
 */
function logStderr(log: Logger, request: SpawnRequest, output: AgentOutput, message: string): void {
  const { callId, operation } = request;
  const text = output.stderr.trim();
  if (text === "") return;
  const level = levelOf({ operation, ...output.outcome });
  const loud = level === "info" && REPORTS_ERROR.test(text) ? "error" : level;
  const { resource, task } = operation;
  log[loud]({ resource, task, callId, stderr: text.slice(-STDERR_LENGTH_MAX) }, message);
}
