/** What the benchmark compares, and the result of one trial. */
import type { Entry } from "../failover/manager.ts";

export const SYSTEMS = ["patroni", "quorate"] as const;
export const CASES = ["kill", "switchover", "power-cut", "hang"] as const;
export type System = (typeof SYSTEMS)[number];
export type Case = (typeof CASES)[number];

export interface Outcome {
  readonly outageMs: number;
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
  readonly settings: Partial<Record<System, string>>;
  readonly samples: Sample[];
  readonly errors: string[];
}
