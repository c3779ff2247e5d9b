/** The types shared by all sources of watch events. */
import type { KernelEvents } from "@quorate/runtime";

/** One resource's interest in a source. It ends when `signal` is aborted. */
export interface Subscriber {
  readonly onEvent: (event: string) => void;
  readonly signal: AbortSignal;
}

export interface SourceContext {
  /** @throws Error if koffi is not installed. */
  readonly kernel: () => KernelEvents;
  /**
   * Runs a program and returns its output, or null if it did not finish. Whatever can block on dead
   * storage is read in this way, because a process can be abandoned and a thread cannot.
   */
  readonly query: (command: string, ...args: string[]) => Promise<string | null>;
  /** Logs a limitation, once for each message. */
  readonly warn: (message: string, cause: unknown) => void;
  /** Aborted when the executor stops. */
  readonly end: AbortSignal;
}

/** Keeps `member` in the set until the signal is aborted. */
export function addUntil<T>(signal: AbortSignal, set: Set<T>, member: T): void {
  if (signal.aborted) return;
  set.add(member);
  signal.addEventListener("abort", () => set.delete(member));
}

/**
 * Returns a function that runs `work`, never twice at once. Its result comes from a run that began
 * after the call. All callers that arrive during one run share the next.
 */
export function coalesce<T>(work: () => Promise<T>): () => Promise<T> {
  let previous: Promise<unknown> = Promise.resolve();
  let next: Promise<T> | null = null;
  return () => {
    if (next !== null) return next;
    const run = previous.then(() => {
      next = null;
      return work();
    });
    previous = Promise.allSettled([run]);
    next = run;
    return run;
  };
}
