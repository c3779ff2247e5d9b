/** Polling for a condition, shared by all kinds of test machine. */
import { setTimeout as sleep } from "node:timers/promises";
import { reasonOf } from "@quorate/core";

export interface UntilOptions {
  readonly timeoutMs: number;
  /** Default: 50. */
  readonly pollMs?: number;
  /**
   * If true, an error thrown by the condition counts as "not yet". By default, an error ends the
   * wait.
   */
  readonly retryOnError?: boolean;
}

const POLL_MS = 50;

/**
 * Polls until `condition` returns something other than null or false, and returns that value.
 * @throws Error "waited N ms for `what`" when the timeout expires.
 */
export async function until<T>(
  what: string,
  condition: () => Promise<T | null | false> | T | null | false,
  { timeoutMs, pollMs = POLL_MS, retryOnError = false }: UntilOptions,
): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs;
  let lastError = "";
  for (;;) {
    try {
      const value = await condition();
      if (value !== null && value !== false) return value;
    } catch (error) {
      if (!retryOnError) throw error;
      lastError = `; last error: ${reasonOf(error)}`;
    }
    if (performance.now() > deadlineMs) {
      throw new Error(`waited ${timeoutMs} ms for ${what}${lastError}`);
    }
    await sleep(pollMs);
  }
}
