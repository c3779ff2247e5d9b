/**
 * Agents as the loop of the executor (@quorate/executor) sees them: what they say is logged here,
 * and what is left of them is ended.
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
import { type MarkedProcesses, findMarked, killUntilGone, reap } from "./leftover.ts";

export interface AgentPortOptions {
  readonly run: AgentRunner;
  readonly log: Logger;
  /** Aborted: the executor ends, and the next one finds what is left. */
  readonly end: AbortSignal;
}

interface Said {
  readonly outcome: RunOutcome;
  readonly stderr: string;
}

/** Characters of what an agent said that are logged, the last ones. */
const STDERR_LENGTH_MAX = 4_096;
/** How the shell functions of the field's agents mark it. */
const REPORTS_ERROR = /\b(ERROR|CRIT): /;

export function createAgentPort({ run: runAgent, log, end }: AgentPortOptions): AgentPort {
  /** Read when the first run of a former life is looked for: there is one for each monitor. */
  let marked: MarkedProcesses | null = null;
  const whenGone = (gone: Promise<void>, tell: () => void): void => {
    void gone.then(() => void (end.aborted || tell()));
  };

  return {
    run(request, { onSpawned, onEnded, onGone }): RunningAgent {
      const run = runAgent(request);
      void run.pid.then((pid) => void (pid !== null && onSpawned(pid, processStartTime(pid))));
      void run.ended.then(({ outcome, lingeringGroup, stderr = "" }) => {
        logStderr(log, request, { outcome, stderr }, "the agent said");
        void run.lateStderr?.then((late) => {
          logStderr(log, request, { outcome, stderr: late }, "the agent said when it had ended");
        });
        onEnded(outcome, lingeringGroup !== null);
        if (lingeringGroup !== null) whenGone(killUntilGone(lingeringGroup, end), onGone);
      });
      return { kill: () => run.kill(), mayBeLeft: () => run.mayBeLeft?.() === true };
    },
    reap(request, onGone) {
      logLeftover(log, request);
      whenGone(
        reap(request, end, () => (marked ??= findMarked())),
        onGone,
      );
    },
  };
}

/** A monitor that recurs is looked for although it had ended, as a rule. */
function logLeftover(log: Logger, { operation, callId, pid }: ReapRequest): void {
  const { resource, task, intervalMs } = operation;
  if (intervalMs > 0) return;
  log.warn({ resource, task, callId, pid }, "an agent was running when the executor ended");
}

/** Agents say most in what nobody needs to know: how a good monitor went. */
function logStderr(log: Logger, request: SpawnRequest, said: Said, message: string): void {
  const { callId, operation } = request;
  const text = said.stderr.trim();
  if (text === "") return;
  const level = levelOf({ operation, ...said.outcome });
  const loud = level === "info" && REPORTS_ERROR.test(text) ? "error" : level;
  const { resource, task } = operation;
  log[loud]({ resource, task, callId, stderr: text.slice(-STDERR_LENGTH_MAX) }, message);
}
