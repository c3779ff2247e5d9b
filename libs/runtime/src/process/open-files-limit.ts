/**
 * The limit on open files that children get. Node.js raises its own soft limit to the hard limit
 * before any JavaScript runs. A daemon that inherits the raised limit may overflow select(2), or
 * size its tables by that limit. The launchers in bin/ therefore record the original one.
 */

/** Set by bin/common.sh. It lacks the prefix `QUORATE_`, which marks configuration keys. */
const VARIABLE = "INITIAL_OPEN_FILES_LIMIT";

/** Returns the soft limit with which this process was started, or null if it was not recorded. */
export function initialOpenFilesLimit(): number | null {
  const text = process.env[VARIABLE] ?? "";
  return /^[1-9]\d{0,9}$/.test(text) ? Number(text) : null;
}
