/**
 * One worker thread with a typed conversation: the scheduler, or membership inside quorate-node.
 */
import { setFlagsFromString } from "node:v8";
import { type TransferListItem, Worker } from "node:worker_threads";

export interface WorkerHandle<Request> {
  post(message: Request, transfer?: readonly TransferListItem[]): void;
  /** Stops the thread where it stands. `onExit` is not called for a stop that we asked for. */
  terminate(): Promise<void>;
}

/** Why the thread is gone; a worker never ends by itself. */
export interface WorkerExit {
  readonly code: number;
  readonly error: Error | null;
}

/**
 * Starts the module at `url` in a thread. Type stripping is on in threads as in the parent, so a
 * `.ts` url works under Node 24. An exception in the thread arrives once, as `onExit` with the
 * error.
 */
export function startWorker<Request, Reply>(options: {
  url: URL;
  /** `top -H` and `ps -L` show it, up to 15 characters. */
  name: string;
  data: unknown;
  onMessage: (message: Reply) => void;
  onExit: (exit: WorkerExit) => void;
  /**
   * Room for what is made and soon dropped, in MB; taken only when it is needed. Absent: V8's own
   * limit.
   */
  youngMb?: number;
  /** Room for what is kept, in MB: the thread ends when it wants more. Absent: V8's own limit. */
  oldMb?: number;
  /** What the thread prints. If absent, it goes where this process prints. */
  onOutput?: (text: string) => void;
}): WorkerHandle<Request> {
  const { data, name, youngMb, oldMb, onOutput } = options;
  const resourceLimits = {
    ...(youngMb !== undefined && { maxYoungGenerationSizeMb: youngMb }),
    ...(oldMb !== undefined && { maxOldGenerationSizeMb: oldMb }),
  };
  const isHeard = onOutput !== undefined;
  const own = { name, workerData: data, resourceLimits, stdout: isHeard, stderr: isHeard };
  // What the process was started with would count for its threads too, whatever their limits are
  setFlagsFromString("--max-semi-space-size=0");
  const worker = new Worker(options.url, own);
  if (isHeard) {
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
