/** Polls the cluster until a condition holds. */
import { setTimeout as sleep } from "node:timers/promises";
import { isQuorateError } from "@quorate/core";

const PAUSE_MS = 300;

export interface PollOptions {
  readonly seconds: number;
  /** Aborts the wait. */
  readonly signal?: AbortSignal;
}

/**
 * Polls until the callback returns a non-null value, and returns that value. Returns null on
 * timeout or abort. Service errors are retried, because the cluster may be electing a DC.
 */
export async function pollUntil<T>(
  poll: () => Promise<T | null>,
  { seconds, signal }: PollOptions,
): Promise<T | null> {
  const endMs = performance.now() + seconds * 1000;
  while (performance.now() < endMs && signal?.aborted !== true) {
    const found = await poll().catch((error: unknown) => {
      if (isQuorateError(error)) return null;
      throw error;
    });
    if (found !== null) return found;
    await sleep(PAUSE_MS, undefined, signal === undefined ? {} : { signal }).catch(() => {});
  }
  return null;
}
