/** Classifies operation results as success or failure. */
import type { OperationResult } from "./types.ts";

/** OCF exit codes that report a definite resource state. */
const DEFINITE = new Set([0, 7, 8, 190, 191]);
const REJECTIONS = new Set([2, 5, 6]);
const NOT_INSTALLED = 5;
const PROMOTED = 8;
const DEGRADED = 190;
const PROMOTED_DEGRADED = 191;

type Outcome = Pick<OperationResult, "operation" | "status" | "rc">;

/** True for "invalid parameter", "not installed" and "not configured". */
export function isRejection(rc: number): boolean {
  return REJECTIONS.has(rc);
}

/** True if the exit code reports a resource state rather than an error. */
export function isDefinite(rc: number): boolean {
  return DEFINITE.has(rc);
}

/**
 * True if the operation failed. A probe that finds the resource running, stopped or not installed
 * has not failed.
 */
export function isFailure(result: Outcome): boolean {
  const { operation, status, rc } = result;
  if (status === "cancelled" || isDegradedPrimary(result)) return false;
  if (status !== "done") return true;
  const probe = operation.task === "monitor" && operation.intervalMs === 0;
  if (probe && (isDefinite(rc) || rc === NOT_INSTALLED)) return false;
  return rc !== operation.targetRc && !(operation.targetRc === 0 && rc === DEGRADED);
}

/** True if the recurring monitor of a promoted instance has found it promoted, but degraded. */
export function isDegradedPrimary({ operation, status, rc }: Outcome): boolean {
  const { task, intervalMs, targetRc } = operation;
  const expectsPromoted = task === "monitor" && intervalMs > 0 && targetRc === PROMOTED;
  return expectsPromoted && status === "done" && rc === PROMOTED_DEGRADED;
}
