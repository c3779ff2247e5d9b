/** Computes a resource's fail count after a failure, for both the live cluster and simulations. */
import type { Cib } from "./types.ts";
import { clusterValue } from "./options/read-option.ts";
import { INFINITY_SCORE } from "./values.ts";

/**
 * Returns the value of the `fail-count-…` attribute after one more failure of this operation. A
 * failed stop gives INFINITY, which bans the resource from the node. So does a failed start, unless
 * `start-failure-is-fatal` is off. `before` is null if there is no fail count yet. Every replica
 * must compute the same text.
 */
export function failCountAfter(cib: Cib, task: string, before: string | null): string {
  const isFatal =
    task === "stop" || (task === "start" && clusterValue(cib, "start-failure-is-fatal"));
  if (isFatal || before === "INFINITY") return "INFINITY";
  // A fail count set by hand might not be a number. In that case, the count restarts at 1
  const count = Number(before ?? "0");
  return String(Number.isInteger(count) && count > 0 ? Math.min(count + 1, INFINITY_SCORE) : 1);
}
