/**
 * Plans the stops of a node that a fencing has isolated. The cluster counts such a node as off and
 * has dropped its history, so the stops follow from the executor's own. They are not ordered: an
 * address must not wait for a database that hangs on its lost disk.
 * Source: docs/adr/0011-fencing.md.
 */
import { isFailure } from "./failure.ts";
import type { Operation, OperationResult } from "./types.ts";

/** No DC uses this session in transition keys. */
const SESSION = "alone-isolated";
const ATTEMPTS_MAX = 5;
/** The executor does not know the configured timeout of a stop. */
const TIMEOUT_MS = 120_000;
/** The exit codes with which a probe reports that the resource is not running. */
const INACTIVE: ReadonlySet<number> = new Set([5, 7]);

/**
 * Returns the stops to queue now. `history` is in call id order, and `open` has the queued and
 * running operations. A failed stop is repeated after all others have ended, because it may depend
 * on one of them, as a mount does on the server that uses it.
 */
export function isolationStops(
  history: readonly OperationResult[],
  open: readonly Operation[],
): Operation[] {
  const busy = new Set(open.filter((one) => one.intervalMs === 0).map(({ resource }) => resource));
  // A failed recurring monitor does not prove that nothing is left to stop
  const telling = history.filter((one) => one.operation.intervalMs === 0 || !isStopped(one));
  const newest = new Map(telling.map((result) => [result.operation.resource, result]));
  return [...newest.values()].flatMap((result) => {
    const { operation } = result;
    if (isStopped(result) || busy.has(operation.resource)) return [];
    const attempts = attemptsOf(operation);
    if (attempts >= ATTEMPTS_MAX || (attempts > 0 && busy.size > 0)) return [];
    return stopAfter(operation, attempts + 1);
  });
}

function isStopped(result: OperationResult): boolean {
  const { operation, status, rc } = result;
  if (operation.task === "stop") return !isFailure(result);
  return operation.task === "monitor" && status === "done" && INACTIVE.has(rc);
}

/** The transition key holds the count, so that it outlasts a restart of the executor. */
function attemptsOf({ transitionKey }: Operation): number {
  const [, attempt, , session] = transitionKey.split(":");
  return session === SESSION ? Number(attempt) : 0;
}

function stopAfter(last: Operation, attempt: number): Operation {
  // The notification data describes the transition of the last operation
  const meta = Object.entries(last.meta).filter(([name]) => !name.startsWith("notify_"));
  return {
    ...last,
    transitionKey: `0:${attempt}:0:${SESSION}`,
    task: "stop",
    intervalMs: 0,
    timeoutMs: TIMEOUT_MS,
    targetRc: 0,
    meta: Object.fromEntries(meta),
  };
}
