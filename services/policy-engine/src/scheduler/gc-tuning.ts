/** Tunes garbage collection for the scheduler, whose objects live for only one decision. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Sets V8 flags, and returns a function that runs a minor collection. Call it while idle: it takes
 * 1 to 2 ms between decisions, and many times that during one.
 */
export function tuneGarbageCollector(): () => void {
  // Without this flag, V8 allocates the scheduler's objects in the old space, and needs a full
  // collection every few decisions.
  setFlagsFromString("--no-allocation-site-pretenuring");
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options: { readonly type: "minor" }) => void;
  return () => collect({ type: "minor" });
}
