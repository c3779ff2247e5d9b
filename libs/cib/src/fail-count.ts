/** How failures are counted: by a running cluster, and by a simulation that pretends one. */
import type { Cib } from "./types.ts";
import { clusterValue } from "./options/read-option.ts";
import { INFINITY_SCORE } from "./values.ts";

/**
 * The value of `fail-count-…` after one more failure of this operation. A failed stop rules the
 * node out at once, and so does a failed start unless `start-failure-is-fatal` is off. `before`:
 * null when there was none. Every replica has to come to the same text.
 */
export function failCountAfter(cib: Cib, task: string, before: string | null): string {
  const isFatal =
    task === "stop" || (task === "start" && clusterValue(cib, "start-failure-is-fatal"));
  if (isFatal || before === "INFINITY") return "INFINITY";
  // What somebody set by hand may be no number: the failure counts as the first then
  const count = Number(before ?? "0");
  return String(Number.isInteger(count) && count > 0 ? Math.min(count + 1, INFINITY_SCORE) : 1);
}
