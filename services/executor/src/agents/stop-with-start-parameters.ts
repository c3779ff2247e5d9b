/**
 * Stops a resource with the agent and parameters that it was started with. The configuration may
 * have changed or been deleted since. With different parameters, the agent would find nothing to
 * stop and report success while the resource keeps running. Source: Pacemaker's controller does the
 * same (`stop_params`).
 *
 * This module also determines whether the resource may be active, which decides the result of a
 * stop whose agent cannot be run.
 */
import type { OperationResult } from "@quorate/executor";
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import type { Store } from "@quorate/runtime";
import type { AgentRunner } from "./agent-run.ts";

/** Tasks that may leave the resource running, even if they fail. */
const BRING_UP: ReadonlySet<string> = new Set(["start", "migrate_from", "reload", "reload-agent"]);
/** A start that returned one of these codes has started nothing. */
const BEGAN_NOTHING: ReadonlySet<number> = new Set([
  OCF_EXIT.insufficientPrivileges,
  OCF_EXIT.notInstalled,
  OCF_EXIT.neverRun,
]);

/**
 * Wraps `run` so that a stop uses the parameters of the last start. `store` holds the last result
 * of each operation.
 */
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

/** Returns the results that affect the resource's state, oldest first. */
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
