/**
 * Runs membership on its own worker thread inside a larger process, so that other work cannot delay
 * heartbeats.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { QuorateError, type QuorateErrorCode, assert } from "@quorate/core";
import {
  type SignalMemory,
  type LogLevel,
  type Logger,
  type QuorateConfig,
  type WorkerExit,
  type WorkerHandle,
  startWorker,
} from "@quorate/runtime";
import type { MembershipService } from "./service.ts";

export type ThreadRequest =
  | { readonly kind: "close" }
  | { readonly kind: "network"; readonly config: QuorateConfig }
  | { readonly kind: "logLevel"; readonly level: LogLevel };

export interface MembershipThreadData {
  readonly config: QuorateConfig;
  readonly signs: SignalMemory;
}

export type ThreadReply =
  | { readonly kind: "started" }
  | { readonly kind: "refused"; readonly code: QuorateErrorCode; readonly message: string }
  | { readonly kind: "closed" };

export interface MembershipWorkerOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  /** Liveness signals of the services in the same process. */
  readonly signs: SignalMemory;
  /**
   * Called if the thread exits unexpectedly after starting. By default the process crashes, as it
   * would if membership ran on the main thread.
   */
  readonly onExit?: (exit: WorkerExit) => void;
}

/**
 * Size of V8's young generation for the membership thread. A small size suffices, because
 * heartbeats allocate little memory.
 */
const YOUNG_MB = 3;
const CLOSE_MS_MAX = 3_000;

export interface MembershipThread extends MembershipService {
  setLogLevel(level: LogLevel): void;
}

/**
 * Like `createMembershipService`, but on a worker thread, which creates its own logger from the
 * configuration.
 */
export function startMembershipWorker({
  config,
  log,
  signs,
  onExit = crash,
}: MembershipWorkerOptions): MembershipThread {
  let worker: WorkerHandle<ThreadRequest> | null = null;
  let closed: () => void = () => {};

  function start(): Promise<void> {
    assert(worker === null, "membership was started twice");
    return new Promise((resolve, reject) => {
      let started = false;
      worker = startWorker<ThreadRequest, ThreadReply>({
        url: threadModule(),
        name: "membership",
        youngMb: YOUNG_MB,
        data: { config, signs } satisfies MembershipThreadData,
        onMessage(reply) {
          switch (reply.kind) {
            case "started":
              started = true;
              return resolve();
            case "refused":
              void worker?.terminate();
              return reject(new QuorateError(reply.code, reply.message));
            case "closed":
              return closed();
          }
        },
        onExit(exit) {
          log.fatal({ error: exit.error, code: exit.code }, "the membership thread exited");
          if (started) onExit(exit);
          else
            reject(exit.error ?? new Error(`the membership thread exited with code ${exit.code}`));
        },
      });
    });
  }

  async function close(): Promise<void> {
    if (worker === null) return;
    const stop = new AbortController();
    const answered = new Promise<void>((resolve) => void (closed = resolve));
    worker.post({ kind: "close" });
    await Promise.race([
      answered,
      sleep(CLOSE_MS_MAX, undefined, { signal: stop.signal }).catch(() => undefined),
    ]);
    stop.abort();
    await worker.terminate();
  }

  return {
    start,
    close,
    useNetwork: async (changed) => worker?.post({ kind: "network", config: changed }),
    setLogLevel: (level) => worker?.post({ kind: "logLevel", level }),
  };
}

/** The thread's module is next to this file, both as source and when compiled. */
function threadModule(): URL {
  return new URL(
    import.meta.url.endsWith(".ts") ? "./worker-thread.ts" : "./worker-thread.js",
    import.meta.url,
  );
}

function crash({ error, code }: WorkerExit): void {
  setImmediate(() => {
    throw error ?? new Error(`the membership thread exited with code ${code}`);
  });
}
