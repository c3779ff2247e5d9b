/** Node implementations of the timer interfaces in @quorate/core. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Timers } from "@quorate/core";
import type { Clock } from "./clock.ts";

const POLL_MS = 20;

/**
 * A random offset per thread, so that nodes in containers on one machine do not all wake at once.
 */
const PHASE_MS = Math.floor(Math.random() * 10_000);

/**
 * Like setInterval, but aligns the calls with the thread's other intervals so that they share
 * wake-ups, which cost more CPU than the callbacks do. The first call may come sooner than
 * `periodMs`. Returns a function that stops the interval.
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

/** Returns the milliseconds until the next aligned tick of this period. */
export function untilNext(periodMs: number): number {
  const [seconds, nanoseconds] = process.hrtime(); // the clock that Node's timers use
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

/** Crashes the process with an uncaught exception, for when its state can no longer be trusted. */
export function crash(error: unknown): void {
  setImmediate(() => {
    throw error;
  });
}

/** Resolves when `isBusy` returns false, or after `withinMs` at the latest. */
export async function settle(isBusy: () => boolean, withinMs: number): Promise<void> {
  const untilMs = performance.now() + withinMs;
  while (isBusy() && performance.now() < untilMs) await sleep(POLL_MS);
}
