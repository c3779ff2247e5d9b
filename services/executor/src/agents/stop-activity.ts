/**
 * Determines whether a resource may be active, which decides the result of a stop whose agent
 * cannot be run.
 */
import type { OperationResult } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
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

/** Wraps `run` to set `active` for a stop. `store` holds the last result of each operation. */
export function withStopActivity(run: AgentRunner, store: Pick<Store, "range">): AgentRunner {
  return (request) => {
    const { operation } = request;
    if (operation.task !== "stop") return run(request);
    const last = readResults(operation.resource, store).at(-1);
    const active = request.active || last === undefined || !saysStopped(last);
    return run({ ...request, active });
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

function isStopped({ operation, status, rc }: OperationResult): boolean {
  return operation.task === "stop" && status === "done" && rc === OCF_EXIT.ok;
}

function saysStopped(result: OperationResult): boolean {
  const { operation, status, rc } = result;
  if (operation.task === "start") return BEGAN_NOTHING.has(rc);
  const isAbsent = rc === OCF_EXIT.notRunning || rc === OCF_EXIT.notInstalled;
  return isStopped(result) || (operation.task === "monitor" && status === "done" && isAbsent);
}
