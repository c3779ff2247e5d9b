/** Decides which results say whether their agent can reload, for real and simulated agents. */
import type { RunOutcome } from "./effect.ts";
import { isRunning } from "./held-definitions.ts";
import { LAUNCHES, isProbe } from "./history.ts";
import type { Operation } from "./types.ts";

/** True for the operations from whose result the scheduler reads a resource's parameters. */
export function mayLeaveActive(operation: Operation): boolean {
  return isProbe(operation) || LAUNCHES.includes(operation.task);
}

export function reportsReload(operation: Operation, outcome: RunOutcome): boolean {
  return mayLeaveActive(operation) && isRunning(outcome);
}
