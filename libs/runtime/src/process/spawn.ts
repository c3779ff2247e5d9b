/**
 * Runs child processes such as resource and fence agents. Each child gets its own session and
 * process group, so that one signal reaches all its descendants. See start-child.ts for what else
 * it gets, supervise-process.ts for timeouts and output, and process-starter.ts for a cheaper way
 * to spawn many processes.
 */
import { startChild } from "./start-child.ts";
import { type RunOptions, type RunningProcess, supervise } from "./supervise-process.ts";

/** Starts a command. Arguments and environment are passed verbatim, without a shell. */
export function runProcess(options: RunOptions): RunningProcess {
  const startedAt = performance.now();
  const child = startChild(options);
  child.stdin.end(options.stdin ?? "");
  return supervise(child, options, startedAt);
}
