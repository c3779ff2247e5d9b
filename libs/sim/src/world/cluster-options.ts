/** The cluster options and meta attributes that have an effect at run time, and their draw. */
import type { Prng } from "@quorate/core";

type Pairs = Readonly<Record<string, string>>;

export interface ClusterOptions {
  /** Cluster properties without a field of their own. */
  readonly properties: Pairs;
  /** Resource defaults without a field of their own. */
  readonly defaults: Pairs;
  readonly stickiness: string;
  /** 0 means that failures stay until an operator clears them. */
  readonly failureTimeoutMs: number;
  readonly priorityFencingDelayMs: number;
  /** `on-fail` of the groups' monitors, or null for the default. */
  readonly onFail: "restart" | "stop" | "block" | "standby" | "fence" | null;
}

export const FIXED_OPTIONS: ClusterOptions = {
  properties: { "placement-strategy": "balanced" },
  defaults: {},
  stickiness: "10",
  failureTimeoutMs: 10_000,
  priorityFencingDelayMs: 0,
  onFail: null,
};

/** The values that let a resource run twice or stay down by design are left out. */
const PROPERTIES = {
  "no-quorum-policy": ["stop", "freeze", "demote", "suicide", "ignore"],
  "concurrent-fencing": ["true", "false"],
  "batch-limit": ["1", "2", "5"],
  "node-action-limit": ["1", "2"],
  "start-failure-is-fatal": ["false"],
  "placement-strategy": ["utilization", "minimal", "balanced"],
  "cluster-recheck-interval": ["15s", "60s"],
  "stonith-max-attempts": ["1", "3"],
};
const DEFAULTS = {
  "migration-threshold": ["1", "2", "3"],
  "multiple-active": ["stop_start", "stop_unexpected"],
  critical: ["false"],
  priority: ["1", "10"],
};

/** True if a failure can keep a resource down until an operator clears it. */
export function keepsFailures({ failureTimeoutMs, onFail }: ClusterOptions): boolean {
  return failureTimeoutMs === 0 || onFail === "block";
}

export function drawOptions(prng: Prng): ClusterOptions {
  const pick = <T>(values: readonly T[]): T => values[prng.below(values.length)]!;
  const someOf = (table: Readonly<Record<string, readonly string[]>>): Pairs =>
    Object.fromEntries(
      Object.entries(table).flatMap(([name, values]) =>
        prng.below(2) === 0 ? [[name, pick(values)]] : [],
      ),
    );
  return {
    properties: someOf(PROPERTIES),
    defaults: someOf(DEFAULTS),
    stickiness: pick(["0", "10", "200", "INFINITY"]),
    failureTimeoutMs: pick([0, 0, 3_000, 10_000, 30_000]),
    priorityFencingDelayMs: pick([0, 0, 2_000, 15_000]),
    onFail: pick([null, null, null, "restart", "stop", "block", "standby", "fence"] as const),
  };
}
