import { setFlagsFromString } from "node:v8";

/**
 * V8 accepts cached code only under the flags that it was compiled with, but ignores these two.
 * Almost any other flag would make each new thread compile all of Node.js's own modules.
 */
const FLAGS = ["--no-parallel-scavenge", "--no-concurrent-array-buffer-sweeping"];

/**
 * Keeps V8 from handing short tasks to its helper threads, in the whole process. Waking a helper
 * costs more than such a task. Full collections and compilation still run in the background.
 */
export function limitV8HelperThreads(): void {
  for (const flag of FLAGS) setFlagsFromString(flag);
}
