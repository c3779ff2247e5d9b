/** Node implementations of the timer interfaces in @quorate/core. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Timers } from "@quorate/core";
import type { Clock } from "./clock.ts";

const POLL_MS = 20;

/**
 * A random offset per thread, so that nodes in containers on one machine do not all wake at once.
 */
const PHASE_MS = Math.floor(Math.random() * 10_000);

/** `runIntervalsEarly` runs an interval at most this fraction of its period before it is due. */
const EARLY_FRACTION = 0.25;

interface Interval {
  readonly periodMs: number;
  readonly run: () => void;
  dueMs: number;
}

const intervals = new Set<Interval>();
let pendingSkip: NodeJS.Immediate | null = null;
let zeroDelayTimer: NodeJS.Timeout | null = null;

/**
 * Like setInterval, but aligns the calls with the thread's other intervals so that they share
 * wake-ups, which cost more CPU than the callbacks do. The first call may come sooner than
 * `periodMs`. Returns a function that stops the interval.
 */
export function every(
  periodMs: number,
  act: () => void,
  { ref = true }: { readonly ref?: boolean } = {},
): () => void {
  let timer: NodeJS.Timeout | undefined;
  const plan = (): void => {
    const nowMs = phasedNowMs();
    const afterMs = Math.max(nowMs, interval.dueMs);
    interval.dueMs = afterMs + periodMs - (afterMs % periodMs);
    if (timer !== undefined) discard(timer);
    timer = setTimeout(onTimer, interval.dueMs - nowMs);
    if (!ref) timer.unref();
  };
  const run = (): void => {
    plan();
    act();
  };
  // Node.js may fire timers for the same moment a millisecond apart, so the first one runs them all
  const onTimer = (): void => {
    const { dueMs } = interval;
    for (const other of intervals) if (other.dueMs === dueMs) other.run();
  };
  const interval: Interval = { periodMs, run, dueMs: 0 };
  intervals.add(interval);
  plan();
  return () => {
    intervals.delete(interval);
    clearTimeout(timer);
  };
}

/**
 * Runs this thread's intervals that are due soon. A thread that is woken regularly by I/O calls
 * this function each time, and then needs no wake-ups for its intervals.
 */
export function runIntervalsEarly(): void {
  const nowMs = phasedNowMs();
  for (const { periodMs, dueMs, run } of intervals) {
    if (dueMs - nowMs > EARLY_FRACTION * periodMs) continue;
    run();
    skipCancelledTimers();
  }
}

/** Like clearTimeout, but the thread then does not wake when the timer would have expired. */
export function cancelTimer(timer: NodeJS.Timeout): void {
  discard(timer);
  skipCancelledTimers();
}

/** Node.js forgets the expiry time of a cancelled timer only if the timer is referenced. */
function discard(timer: NodeJS.Timeout): void {
  clearTimeout(timer.ref());
}

/**
 * Keeps cancelled timers from waking this thread. Node.js computes its next wake-up only after it
 * has run a timer, so this function runs one before the thread sleeps. That needs a delay of zero,
 * which only the undocumented `_idleTimeout` allows. If Node.js drops that property, timers stay
 * correct, but each call costs a wake-up.
 */
function skipCancelledTimers(): void {
  // Inside a timer's callback, a delay of zero could be rounded up and cause another wake-up
  pendingSkip ??= setImmediate(runZeroDelayTimer);
}

function runZeroDelayTimer(): void {
  pendingSkip = null;
  zeroDelayTimer ??= Object.assign(setTimeout(() => {}, 1).unref(), { _idleTimeout: 0 });
  zeroDelayTimer.refresh();
}

function phasedNowMs(): number {
  const [seconds, nanoseconds] = process.hrtime(); // the clock that Node's timers use
  return seconds * 1_000 + Math.floor(nanoseconds / 1e6) + PHASE_MS;
}

export function systemTimers(clock: Clock): Timers {
  return {
    nowMs: () => clock.nowMs(),
    wallMs: () => clock.wallMs(),
    after(delayMs, act) {
      let isPending = true;
      const timer = setTimeout(() => {
        isPending = false;
        act();
      }, delayMs);
      return () => {
        if (!isPending) return;
        isPending = false;
        cancelTimer(timer);
      };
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
