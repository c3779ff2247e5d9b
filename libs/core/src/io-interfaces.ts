/**
 * The I/O interfaces that a daemon's loop depends on. Services implement them with a real clock,
 * disk and network (@quorate/runtime), the simulator with virtual ones (@quorate/sim).
 */
import type { MonotonicMs, NodeName, WallMs } from "./ids.ts";

/** Two clock readings taken together: monotonic time for timeouts, wall time for display. */
export interface Time {
  readonly nowMs: MonotonicMs;
  readonly wallMs: WallMs;
}

export interface Timers {
  /** Fractional monotonic milliseconds. Only differences are meaningful. */
  nowMs(): MonotonicMs;
  wallMs(): WallMs;
  /** Calls `act` once after `delayMs`. Returns a function that cancels the timer. */
  after(delayMs: number, act: () => void): () => void;
  every(periodMs: number, act: () => void): () => void;
}

export type LogFields = Readonly<Record<string, unknown>>;

export interface Log {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
}

/** Called once per write: with null when the data is on disk, or with the error. */
export type Written = (failure: unknown) => void;

/** The member list that the policy-engine passes to its node's membership service. */
export interface KnownRoster {
  /** The members' names, or null if the policy-engine has not joined a cluster yet. */
  readonly names: readonly NodeName[] | null;
  /** Members that do not vote yet. */
  readonly learners?: readonly NodeName[];
}
