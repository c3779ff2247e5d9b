/** A worker thread with typed messages, such as the scheduler or membership in quorate-node. */
import { setFlagsFromString } from "node:v8";
import { type Transferable, Worker } from "node:worker_threads";

export interface WorkerHandle<Request> {
  post(message: Request, transfer?: readonly Transferable[]): void;
  /** Stops the thread immediately, without calling `onExit`. */
  terminate(): Promise<void>;
}

/** Describes an unexpected exit. Workers are not supposed to exit on their own. */
export interface WorkerExit {
  readonly code: number;
  readonly error: Error | null;
}

/**
 * Starts the module at `url` in a thread. Threads inherit type stripping, so a `.ts` URL works
 * under Node 26. An uncaught exception in the thread is reported once, through `onExit`.
 */
export function startWorker<Request, Reply>(options: {
  url: URL;
  /** The thread name shown by `top -H` and `ps -L`, up to 15 characters. */
  name: string;
  data: unknown;
  onMessage: (message: Reply) => void;
  onExit: (exit: WorkerExit) => void;
  /** Limit of V8's young generation in MB, allocated on demand. Defaults to V8's own limit. */
  youngMb?: number;
  /**
   * Limit of V8's old generation in MB. The thread exits if it exceeds this limit. Defaults to V8's
   * own limit.
   */
  oldMb?: number;
  /**
   * Receives the thread's stdout and stderr. By default that output goes to the process's stdout
   * and stderr.
   */
  onOutput?: (text: string) => void;
}): WorkerHandle<Request> {
  const { data, name, youngMb, oldMb, onOutput } = options;
  const resourceLimits = {
    ...(youngMb !== undefined && { maxYoungGenerationSizeMb: youngMb }),
    ...(oldMb !== undefined && { maxOldGenerationSizeMb: oldMb }),
  };
  const capturesOutput = onOutput !== undefined;
  const own = {
    name,
    workerData: data,
    resourceLimits,
    // The pipes of children are closed by their streams. Tracking misses that, and would close
    // their numbers again when the thread ends.
    trackUnmanagedFds: false,
    stdout: capturesOutput,
    stderr: capturesOutput,
  };
  // Reset the process's command-line flag, which would override the thread's resource limits.
  setFlagsFromString("--max-semi-space-size=0");
  const worker = new Worker(options.url, own);
  if (capturesOutput) {
    worker.stdout.setEncoding("utf8").on("data", onOutput);
    worker.stderr.setEncoding("utf8").on("data", onOutput);
  }
  let stopped = false;
  let error: Error | null = null;
  worker.on("message", (message: Reply) => {
    if (!stopped) options.onMessage(message);
  });
  worker.on(
    "error",
    (cause) => void (error = cause instanceof Error ? cause : new Error(String(cause))),
  );
  worker.on("exit", (code) => {
    if (!stopped) options.onExit({ code, error });
    stopped = true;
  });
  return {
    post: (message, transfer) => worker.postMessage(message, transfer),
    terminate: async () => {
      stopped = true;
      await worker.terminate();
    },
  };
}
