/**
 * Keeps a degraded primary running until the upgrade is finished. Below `DEGRADED_PRIMARY_LEVEL`,
 * replicas count its monitor's exit code as a failure, so the DC logs plain "promoted" instead.
 */
import { DEGRADED_PRIMARY_LEVEL } from "@quorate/core";
import { type OperationResult, isDegradedPrimary } from "@quorate/executor";

export function resultsForLevel(
  results: readonly OperationResult[],
  featureLevel: number,
): readonly OperationResult[] {
  if (featureLevel >= DEGRADED_PRIMARY_LEVEL) return results;
  return results.map((one) =>
    isDegradedPrimary(one) ? { ...one, rc: one.operation.targetRc } : one,
  );
}
