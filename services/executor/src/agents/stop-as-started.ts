/**
 * A stop is meant for what runs, not for what is configured by now. Parameters may have changed
 * since the start, and those of a deleted resource are gone: with them an agent finds nothing to
 * stop, reports success, and the resource runs on. So a stop gets the agent and the parameters by
 * which the resource came to run. Source: Pacemaker's controller does the same (`stop_params`).
 *
 * It also learns whether the resource may run at all, which counts where its agent cannot be run.
 */
import type { OperationResult } from "@quorate/executor";
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import type { Store } from "@quorate/runtime";
import type { AgentRunner } from "./agent-run.ts";

/** Whatever came of them: one that failed may have done half of it. */
const BRING_UP: ReadonlySet<string> = new Set(["start", "migrate_from", "reload", "reload-agent"]);
/** A start that ended so has begun nothing. */
const BEGAN_NOTHING: ReadonlySet<number> = new Set([
  OCF_EXIT.insufficientPrivileges,
  OCF_EXIT.notInstalled,
  OCF_EXIT.neverRun,
]);

/** `store`: that of the executor, which holds the last result of each operation. */
export function stopAsStarted(run: AgentRunner, store: Pick<Store, "range">): AgentRunner {
  return (request) => {
    const { operation } = request;
    if (operation.task !== "stop") return run(request);
    const results = readResults(operation.resource, store);
    const last = results.at(-1);
    const active = request.active || last === undefined || !saysStopped(last);
    const up = results.slice(results.findLastIndex(isStopped) + 1).findLast(isUp);
    const { agent, parameters } = up?.operation ?? operation;
    return run({ ...request, active, operation: { ...operation, agent, parameters } });
  };
}

/** In the order in which they were done. */
function readResults(resource: string, store: Pick<Store, "range">): OperationResult[] {
  const records = Array.from(store.range(`history/${resource}/`), ([, value]) => value);
  const results = records.map(
    (value) => JSON.parse(Buffer.from(value).toString()) as OperationResult,
  );
  const telling = results.filter(
    ({ operation: { task } }) => BRING_UP.has(task) || task === "stop" || task === "monitor",
  );
  return telling.toSorted((a, b) => a.callId - b.callId);
}

function isUp({ operation, status, rc }: OperationResult): boolean {
  if (operation.task === "monitor") return status === "done" && meansActive(rc);
  return BRING_UP.has(operation.task);
}

function isStopped({ operation, status, rc }: OperationResult): boolean {
  return operation.task === "stop" && status === "done" && rc === OCF_EXIT.ok;
}

function saysStopped(result: OperationResult): boolean {
  const { operation, status, rc } = result;
  if (operation.task === "start") return BEGAN_NOTHING.has(rc);
  const isAbsent = rc === OCF_EXIT.notRunning || rc === OCF_EXIT.notInstalled;
  return isStopped(result) || (operation.task === "monitor" && status === "done" && isAbsent);
}
