/** Tells apart the clusters that exist side by side after `quorate recover`. */
import { LEAP } from "@quorate/policy-engine";

/** True if no recovery lies between two terms, or between two log indexes. */
export function isSameCluster(one: number, other: number): boolean {
  return Math.floor(one / LEAP) === Math.floor(other / LEAP);
}
