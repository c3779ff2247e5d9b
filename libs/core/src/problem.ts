/** The released form of a condition (libs/health) that the cluster has recorded and announced. */
import type { NodeName, ResourceId, WallMs } from "./ids.ts";

export const PROBLEM_SEVERITIES = ["warning", "critical"] as const;
/** `critical` means that a service is down or at immediate risk. */
export type ProblemSeverity = (typeof PROBLEM_SEVERITIES)[number];

export interface Problem {
  /** Machine-readable, for example `disk` or `resource-stopped`. */
  readonly kind: string;
  readonly severity: ProblemSeverity;
  /** Null if the problem does not concern a single node. */
  readonly node: NodeName | null;
  /** Null if the problem does not concern a single resource. */
  readonly resource: ResourceId | null;
  readonly text: string;
  readonly sinceMs: WallMs;
}
