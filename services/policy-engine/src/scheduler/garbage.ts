/** Garbage of decisions: thousands of objects that all live for one decision, and no longer. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Prepares this thread, and gives a function that frees what it has lately made and dropped. That
 * takes a millisecond or two while nothing of it is in use any more, and many times as long in the
 * midst of a decision: so it is for moments in which nobody waits.
 */
export function quickenCollection(): () => void {
  // V8 takes what outlives half a decision for long-lived, and then has to search the whole heap
  // for it every few decisions
  setFlagsFromString("--no-allocation-site-pretenuring");
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options: { readonly type: "minor" }) => void;
  return () => collect({ type: "minor" });
}
