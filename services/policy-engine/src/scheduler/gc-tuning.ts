/** Tunes garbage collection for the scheduler, whose objects live for only one decision. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Sets V8 flags, and returns a function that runs a minor garbage collection. Call the returned
 * function while the scheduler is idle: a collection takes 1 to 2 ms between scheduler runs, and
 * many times longer during a run.
 */
export function tuneGarbageCollector(): () => void {
  // Without this flag, V8 allocates the scheduler's objects in the old space, and needs a full
  // collection every few decisions.
  setFlagsFromString("--no-allocation-site-pretenuring");
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options: { readonly type: "minor" }) => void;
  return () => collect({ type: "minor" });
}
