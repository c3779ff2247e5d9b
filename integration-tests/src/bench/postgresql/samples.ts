/** What the benchmark compares, and the result of one trial. */
import type { Entry } from "../failover/manager.ts";

export const SYSTEMS = ["patroni", "patroni-short", "quorate"] as const;
export const CASES = ["kill", "switchover", "power-cut", "hang"] as const;
/** One of `SYSTEMS`, or the commit of an earlier Quorate. */
export type System = string;
export type Case = (typeof CASES)[number];

/** The return of a crashed primary. Both times count from switching it on. */
export interface Rejoin {
  /** Until the new primary lists it as a standby that streams and has caught up. */
  readonly standbyMs: number;
  /** Until systemd has reached basic.target, before which no cluster manager starts. */
  readonly bootMs: number;
  readonly method: "rewind" | "copy";
}

export interface Outcome {
  readonly outageMs: number;
  /** Only after a power cut. */
  readonly rejoin?: Rejoin;
  /** Both count from the end of the previous trial. */
  readonly acknowledgedRows: number;
  readonly lostRows: number;
  /** The accounts of the manager and the client, with times since the fault. */
  readonly timeline: readonly Entry[];
}

export interface Sample extends Outcome {
  readonly system: System;
  readonly fault: Case;
}

export interface Results {
  readonly machine: string;
  readonly dataMb: number;
  readonly settings: Record<System, string>;
  readonly samples: Sample[];
  readonly errors: string[];
}
