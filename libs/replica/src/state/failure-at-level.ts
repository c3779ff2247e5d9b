/** Classifies a result by the rules of the level at which its entry was written. */
import { DEGRADED_PRIMARY_LEVEL } from "@quorate/core";
import { isDegradedPrimary, isFailure } from "@quorate/executor";

export function isFailureAtLevel(
  result: Parameters<typeof isFailure>[0],
  featureLevel: number,
): boolean {
  return isFailure(result) || (featureLevel < DEGRADED_PRIMARY_LEVEL && isDegradedPrimary(result));
}
