import { setFlagsFromString } from "node:v8";

const FLAGS = [
  "--no-parallel-scavenge",
  "--no-concurrent-array-buffer-sweeping",
  "--no-maglev-destroy-on-background",
  "--concurrent-maglev-max-threads=1",
];

/**
 * Keeps V8 from handing short tasks to its helper threads, in the whole process. Waking a helper
 * costs more than such a task. Full collections and compilation still run in the background.
 */
export function limitV8HelperThreads(): void {
  for (const flag of FLAGS) setFlagsFromString(flag);
}
