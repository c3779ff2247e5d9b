/**
 * Gives each SSH connection a thread of its own, so that one device's key exchange delays no other
 * device. Threads start on demand, are reused, and end when they have been idle for a while.
 */
import { type WorkerHandle, startWorker } from "@quorate/runtime";
import { Timer } from "@quorate/runtime/timer";
import type { SshReply, SshRequest } from "./ssh-thread.ts";

/** Longer than the pauses between the calls of one fencing. */
const IDLE_MS = 15_000;
const SUFFIX = import.meta.url.endsWith(".ts") ? ".ts" : ".js";

interface Thread {
  readonly handle: WorkerHandle<SshRequest>;
  /** Null while the thread is idle. */
  onReply: ((reply: SshReply) => void) | null;
  idleTimer: Timer | null;
}

export class SshThreads {
  readonly #threads = new Set<Thread>();

  get count(): number {
    return this.#threads.size;
  }

  /**
   * Returns the function that sends requests for one connection. The last reply is always `idle`,
   * also if the thread has died. Later requests are dropped.
   */
  acquire(onReply: (reply: SshReply) => void): (request: SshRequest) => void {
    const thread = [...this.#threads].findLast((one) => one.onReply === null) ?? this.#start();
    thread.idleTimer?.cancel();
    thread.onReply = onReply;
    return (request) => {
      if (thread.onReply === onReply) thread.handle.post(request);
    };
  }

  close(): void {
    for (const thread of this.#threads) this.#end(thread);
  }

  #start(): Thread {
    const handle = startWorker<SshRequest, SshReply>({
      url: new URL(`./ssh-thread${SUFFIX}`, import.meta.url),
      name: "ssh",
      data: null,
      onMessage: (reply) => {
        if (reply.kind !== "idle") return thread.onReply?.(reply);
        thread.idleTimer = new Timer(() => this.#end(thread), IDLE_MS);
        release(thread);
      },
      onExit: () => this.#end(thread),
    });
    const thread: Thread = { handle, onReply: null, idleTimer: null };
    this.#threads.add(thread);
    return thread;
  }

  #end(thread: Thread): void {
    this.#threads.delete(thread);
    thread.idleTimer?.cancel();
    // Not awaited, because the test of a prime cannot be interrupted
    void thread.handle.terminate();
    release(thread);
  }
}

function release(thread: Thread): void {
  const { onReply } = thread;
  thread.onReply = null;
  onReply?.({ kind: "idle" });
}
