/** Tunes garbage collection for the scheduler, whose objects live for only one decision. */
import { setFlagsFromString } from "node:v8";
import { garbageCollector } from "@quorate/runtime";

/** These flags apply to the whole process, and invalidate cached code, so they are set late. */
const FLAGS = [
  // V8 would allocate the scheduler's objects in the old space, and need a full collection every
  // few decisions
  "--no-allocation-site-pretenuring",
  // Garbage could fill a heap to four times its live size, too much for `compactHeapWhenIdle`
  "--heap-growing-percent=50",
  // Waking a helper thread costs more than these tasks
  "--no-maglev-destroy-on-background",
  "--concurrent-maglev-max-threads=1",
];

/**
 * Sets V8 flags, and returns a function that runs a minor garbage collection. Call the returned
 * function while the scheduler is idle: a collection takes 1 to 2 ms between scheduler runs, and
 * many times longer during a run.
 */
export function tuneGarbageCollector(): () => void {
  for (const flag of FLAGS) setFlagsFromString(flag);
  const collect = garbageCollector();
  return () => collect({ type: "minor" });
}
