/** Waits for something that the cluster does by itself. */
import { setTimeout as sleep } from "node:timers/promises";
import { isQuorateError } from "@quorate/core";

const PAUSE_MS = 300;

export interface Patience {
  readonly seconds: number;
  /** Ends the waiting early. */
  readonly signal?: AbortSignal;
}

/**
 * What `look` gives as soon as that is not null; null when the time is over or the wait was ended.
 * A node that does not answer for a moment may be electing a DC, and is asked again.
 */
export async function lookUntil<T>(
  look: () => Promise<T | null>,
  { seconds, signal }: Patience,
): Promise<T | null> {
  const endMs = performance.now() + seconds * 1000;
  while (performance.now() < endMs && signal?.aborted !== true) {
    const found = await look().catch((error: unknown) => {
      if (isQuorateError(error)) return null;
      throw error;
    });
    if (found !== null) return found;
    await sleep(PAUSE_MS, undefined, signal === undefined ? {} : { signal }).catch(() => {});
  }
  return null;
}
