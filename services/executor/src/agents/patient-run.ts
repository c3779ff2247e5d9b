/**
 * Starts agents also while the system has no room for one more process, or somebody writes the
 * agent: that passes.
 */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type ProcessStarter,
  type RunOptions,
  type RunResult,
  type RunningProcess,
  runProcess,
} from "@quorate/runtime";

const PASSING = /\b(?:EAGAIN|EMFILE|ENFILE|ENOMEM|ETXTBSY)\b/;
const PAUSE_MS = { first: 50, max: 1_000 };

/**
 * Like `runProcess`, within the same time. When no process could be started until it was over, the
 * result has both `timedOut` and `spawnError`.
 */
export function runPatiently(
  options: Omit<RunOptions, "stdin">,
  start: ProcessStarter["run"] = runProcess,
): RunningProcess {
  const untilMs = performance.now() + options.timeoutMs;
  const given = new AbortController();
  let running = start(options);

  async function result(): Promise<RunResult> {
    for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
      const ended = await running.result;
      if (ended.spawnError === null || !PASSING.test(ended.spawnError)) return ended;
      const leftMs = untilMs - performance.now();
      if (leftMs <= pauseMs) return { ...ended, timedOut: true };
      await sleep(pauseMs, undefined, { signal: given.signal }).catch(() => undefined);
      if (given.signal.aborted) return ended;
      running = start({ ...options, timeoutMs: Math.max(1, Math.floor(leftMs - pauseMs)) });
    }
  }

  const ended = result();
  return {
    get pid() {
      return running.pid;
    },
    started: running.started,
    result: ended,
    lateStderr: ended.then(() => running.lateStderr),
    kill: () => {
      given.abort();
      running.kill();
    },
  };
}
