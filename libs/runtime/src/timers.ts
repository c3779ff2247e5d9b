/** The ports of @quorate/core that need nothing but Node. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Timers } from "@quorate/core";
import type { Clock } from "./clock.ts";

const POLL_MS = 20;

/** Of this thread: else all nodes that are containers of one machine would wake at the same time. */
const PHASE_MS = Math.floor(Math.random() * 10_000);

/**
 * An interval that ends together with all others of this thread: each time that a thread wakes costs
 * more than what it then does. Its first end may come sooner than after `periodMs`. Returns what
 * stops it.
 */
export function every(periodMs: number, act: () => void): () => void {
  let timer: NodeJS.Timeout;
  const plan = (): void => {
    timer = setTimeout(run, untilNext(periodMs));
  };
  const run = (): void => {
    plan();
    act();
  };
  plan();
  return () => clearTimeout(timer);
}

/** Milliseconds until intervals of so many end. */
export function untilNext(periodMs: number): number {
  const [seconds, nanoseconds] = process.hrtime(); // in whole milliseconds, the clock of all timers
  const nowMs = seconds * 1_000 + Math.floor(nanoseconds / 1e6) + PHASE_MS;
  return periodMs - (nowMs % periodMs);
}

export function systemTimers(clock: Clock): Timers {
  return {
    nowMs: () => clock.nowMs(),
    wallMs: () => clock.wallMs(),
    after(delayMs, act) {
      const timer = setTimeout(act, delayMs);
      return () => clearTimeout(timer);
    },
    every,
  };
}

/** Ends the process as an uncaught exception does: its state is not known any more. */
export function crash(error: unknown): void {
  setImmediate(() => {
    throw error;
  });
}

/** Resolves when nothing is under way, at the latest after `withinMs`. */
export async function settle(isBusy: () => boolean, withinMs: number): Promise<void> {
  const untilMs = performance.now() + withinMs;
  while (isBusy() && performance.now() < untilMs) await sleep(POLL_MS);
}
