/**
 * The measurement plan for one cluster, and the samples that the benchmark prints as JSON lines.
 */

const NODES = 5;
/** The `pause-tolerance` that `quorate init` writes on a virtual machine. */
export const TOLERANCE_MS = 10_000;

export const FAULTS = ["power-loss", "frozen"] as const;
export const DEVICES = ["quick", "slow"] as const;
export const VICTIMS = ["non-dc", "dc"] as const;
/** How long the fence device takes to answer each request. */
export const DEVICE_DELAY_MS = { quick: 0, slow: 1_000 } as const;

export interface Scenario {
  readonly fault: (typeof FAULTS)[number];
  readonly device: (typeof DEVICES)[number];
  readonly victim: (typeof VICTIMS)[number];
  /** True in a cluster of two nodes. Default: false. */
  readonly isTwoNode?: boolean;
}

export const POWER_LOSS: Scenario = { fault: "power-loss", device: "quick", victim: "non-dc" };
/** The survivor of each failover is the DC and keeps the group, so the next victim is the DC. */
export const TWO_NODE_POWER_LOSS: Scenario = { ...POWER_LOSS, victim: "dc", isTwoNode: true };

export interface Plan {
  /** If true, the cluster has two nodes instead of five. Default: false. */
  readonly isTwoNode?: boolean;
  readonly toleranceMs: number;
  /** The failovers to measure, in order. */
  readonly failovers: readonly Scenario[];
  /**
   * The number of bisection steps in the search for the longest tolerated pause, or null to skip
   * the search.
   */
  readonly searchSteps: number | null;
  readonly colds: number;
  /** Measurements to take while the cluster is idle. */
  readonly idleMeasurements: readonly ("rest" | "memory" | "status")[];
}

/**
 * The time of each failover step in ms since the fault, or null if the system did not report that
 * step.
 */
export interface Phases {
  /** When the cluster declared the node lost. */
  readonly noticedMs: number | null;
  readonly orderedMs: number | null;
  readonly confirmedMs: number | null;
  readonly addressMs: number | null;
  readonly filesystemMs: number | null;
  /** When the last resource started, which ends the failover. */
  readonly lastMs: number;
}

export interface Pause {
  readonly pauseMs: number;
  /** True if the node was not fenced and kept its resources. */
  readonly survived: boolean;
}

export type Sample =
  | ({ readonly kind: "failover" } & Scenario & Phases)
  | ({ readonly kind: "pause" } & Pause)
  /** The time from powering on all nodes until every resource runs. */
  | { readonly kind: "cold"; readonly runningMs: number }
  /** Percent of a core that the daemons of an idle node use. */
  | {
      readonly kind: "rest";
      readonly daemonsPercent: number;
      readonly withBusPercent?: number;
      readonly wakes?: number;
    }
  /** Memory use of one node, including its nats-server. */
  | { readonly kind: "memory"; readonly megabytes: number }
  /** The duration of one run of `quorate status -1`. */
  | { readonly kind: "status"; readonly tookMs: number }
  | { readonly kind: "error"; readonly message: string };

/** Returns the size of the plan's cluster. One node is a spare, and each other runs a group. */
export function sizeOf({ isTwoNode }: Plan): { readonly nodes: number; readonly groups: number } {
  const nodes = isTwoNode === true ? 2 : NODES;
  return { nodes, groups: nodes - 1 };
}

export function print(sample: Sample): void {
  process.stdout.write(`${JSON.stringify(sample)}\n`);
}

export function isSameScenario(a: Scenario, b: Scenario): boolean {
  const isSameSize = (a.isTwoNode ?? false) === (b.isTwoNode ?? false);
  return isSameSize && a.fault === b.fault && a.device === b.device && a.victim === b.victim;
}

export function scenarioTitle({ fault, device, victim, isTwoNode = false }: Scenario): string {
  return [
    fault === "frozen" ? "frozen" : "power loss",
    ...(isTwoNode ? ["two nodes"] : []),
    ...(victim === "dc" && !isTwoNode ? ["DC"] : []),
    ...(device === "slow" ? ["slow device"] : []),
  ].join(", ");
}
