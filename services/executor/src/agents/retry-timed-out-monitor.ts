/**
 * Runs a recurring monitor a second time if it timed out and its operation has
 * `retry-on-timeout=true`. Only the second result is reported.
 */
import type { Operation } from "@quorate/executor";
import type { Logger } from "@quorate/runtime";
import type { AgentRunner, Ended } from "./agent-run.ts";

const TRUE = /^(?:true|yes|y|on|1)$/i;

export function retryTimedOutMonitors(run: AgentRunner, log: Logger): AgentRunner {
  return (request) => {
    let current = run(request);
    if (!mayRetry(request.operation)) return current;
    let isCancelled = false;
    const ended = current.ended.then((first): Ended | Promise<Ended> => {
      // An agent that could not be killed must not run twice
      const isOver = first.lingeringGroup === null;
      if (first.outcome.status !== "timeout" || !isOver || isCancelled) return first;
      const { resource } = request.operation;
      log.warn(
        { resource, why: first.outcome.exitReason },
        "the monitor timed out; running it once more",
      );
      current = run(request);
      return current.ended;
    });
    return {
      pid: current.pid,
      ended,
      lateStderr: ended.then(() => current.lateStderr ?? ""),
      mayBeLeft: () => current.mayBeLeft?.() === true,
      kill() {
        isCancelled = true;
        current.kill();
      },
    };
  };
}

function mayRetry({ task, intervalMs, meta }: Operation): boolean {
  return task === "monitor" && intervalMs > 0 && TRUE.test(meta["retry_on_timeout"] ?? "");
}
