/**
 * The measurement plan for one cluster, and the samples that the benchmark prints as JSON lines.
 */

/** One node is a spare, and each other runs a group. */
export const SIZE = { nodes: 5, groups: 4 } as const;
/** The `pause-tolerance` that `quorate init` writes on a virtual machine. */
export const TOLERANCE_MS = 10_000;

export interface Plan {
  /** How often a node other than the DC loses its power. */
  readonly failovers: number;
  readonly colds: number;
  /** Measurements to take while the cluster is idle. */
  readonly idleMeasurements: readonly ("rest" | "status")[];
}

/**
 * The time of each failover step in ms since the fault, or null if the system did not report that
 * step.
 */
export interface Phases {
  /** When the cluster declared the node lost. */
  readonly noticedMs: number | null;
  readonly confirmedMs: number | null;
  /** When the last resource started, which ends the failover. */
  readonly lastMs: number;
}

export type Sample =
  | ({ readonly kind: "failover" } & Phases)
  /** The time from powering on all nodes until every resource runs. */
  | { readonly kind: "cold"; readonly runningMs: number }
  /** Percent of a core that the daemons of an idle node use. */
  | { readonly kind: "rest"; readonly daemonsPercent: number }
  /** The duration of `quorate status -1`, of the median change, or of starting all dummies. */
  | { readonly kind: "status" | "change" | "dummies"; readonly tookMs: number };

export function print(sample: Sample): void {
  process.stdout.write(`${JSON.stringify(sample)}\n`);
}
