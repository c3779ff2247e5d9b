import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { isMainThread } from "node:worker_threads";

type Collect = (options: object) => void;

let collect: Collect | undefined;

/**
 * Returns V8's `gc` function for this thread. The main thread resets the flag that exposes it,
 * because V8 rejects Node.js's precompiled code while that flag is set: see v8-helper-threads.ts.
 */
export function garbageCollector(): Collect {
  if (collect !== undefined) return collect;
  // Flags belong to the process, so the main thread's one reset can spoil one attempt
  collect = expose("globalThis.gc") ?? (expose("gc") as Collect);
  if (isMainThread) setFlagsFromString("--no-expose-gc");
  return collect;
}

function expose(expression: string): Collect | undefined {
  setFlagsFromString("--expose-gc");
  return runInNewContext(expression) as Collect | undefined;
}
