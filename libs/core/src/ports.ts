/**
 * What the loop of a daemon needs of the world around it. Services implement it with a real clock,
 * disk and network (@quorate/runtime), the simulation with virtual ones (@quorate/sim).
 */
import type { MonotonicMs, NodeName, WallMs } from "./ids.ts";

/** Two clocks read at one moment: monotonic for waiting, wall for what people read. */
export interface Time {
  readonly nowMs: MonotonicMs;
  readonly wallMs: WallMs;
}

export interface Timers {
  /** Monotonic milliseconds with a fraction; only differences mean anything. */
  nowMs(): MonotonicMs;
  wallMs(): WallMs;
  /** Returns what cancels it. */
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

/** Called once, when a write is on disk: with null, or with why it is not. */
export type Written = (failure: unknown) => void;

/** Who votes, as the policy-engine tells the membership service of its node. */
export interface KnownRoster {
  /** Null: the policy-engine knows of no cluster yet. */
  readonly names: readonly NodeName[] | null;
  /** Members that do not vote yet. If absent, none. */
  readonly learners?: readonly NodeName[];
}
