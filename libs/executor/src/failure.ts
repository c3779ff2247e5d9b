/** Whether an operation did what it was to do. */
import type { OperationResult } from "./types.ts";

/** OCF exit codes that say in which state a resource is. */
const DEFINITE = new Set([0, 7, 8, 190, 191]);
const NOT_INSTALLED = 5;
const DEGRADED = 190;

/** With such a code an operation counts as done, not as broken. */
export function isDefinite(rc: number): boolean {
  return DEFINITE.has(rc);
}

/** A probe that finds the resource running or not, or not installed, is never a failure. */
export function isFailure(result: Pick<OperationResult, "operation" | "status" | "rc">): boolean {
  const { operation, status, rc } = result;
  if (status === "cancelled") return false;
  if (status !== "done") return true;
  const probe = operation.task === "monitor" && operation.intervalMs === 0;
  if (probe && (isDefinite(rc) || rc === NOT_INSTALLED)) return false;
  return rc !== operation.targetRc && !(operation.targetRc === 0 && rc === DEGRADED);
}
