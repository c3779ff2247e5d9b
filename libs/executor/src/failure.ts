/** Classifies operation results as success or failure. */
import type { OperationResult } from "./types.ts";

/** OCF exit codes that report a definite resource state. */
const DEFINITE = new Set([0, 7, 8, 190, 191]);
const NOT_INSTALLED = 5;
const DEGRADED = 190;

/** True if the exit code reports a resource state rather than an error. */
export function isDefinite(rc: number): boolean {
  return DEFINITE.has(rc);
}

/**
 * True if the operation failed. A probe that finds the resource running, stopped or not installed
 * has not failed.
 */
export function isFailure(result: Pick<OperationResult, "operation" | "status" | "rc">): boolean {
  const { operation, status, rc } = result;
  if (status === "cancelled") return false;
  if (status !== "done") return true;
  const probe = operation.task === "monitor" && operation.intervalMs === 0;
  if (probe && (isDefinite(rc) || rc === NOT_INSTALLED)) return false;
  return rc !== operation.targetRc && !(operation.targetRc === 0 && rc === DEGRADED);
}
