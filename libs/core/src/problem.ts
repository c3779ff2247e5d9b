/**
 * A problem is a fault that persists until it is fixed, such as a full disk or a resource that
 * should run but is stopped. Problems appear in the status on every node and as warnings of
 * `crm_mon -s`. Events mark the start and end of each problem.
 */
import type { NodeName, ResourceId, WallMs } from "./ids.ts";

export const PROBLEM_SEVERITIES = ["warning", "critical"] as const;
/** `critical` means that a service is down or at immediate risk. */
export type ProblemSeverity = (typeof PROBLEM_SEVERITIES)[number];

/** The kind of the warning that a resource would stay down after the loss of a node. */
export const NO_FAILOVER = "no-failover";

/** The kind of the warning that a fault of a machine or a fence device would break a failover. */
export const FAILOVER_FAULT = "failover-fault";

/** A fault that a check currently observes. */
export interface Finding {
  /** Machine-readable, for example `disk` or `resource-stopped`. */
  readonly kind: string;
  readonly severity: ProblemSeverity;
  /** Null if the finding does not concern a single node. */
  readonly node: NodeName | null;
  /** Null if the finding does not concern a single resource. */
  readonly resource: ResourceId | null;
  /**
   * A human-readable sentence that names the affected node or resource. It must not contain numbers
   * that change often.
   */
  readonly text: string;
  /** If set, the fault is normal for this long from now, and is a problem only after that. */
  readonly graceMs?: number;
}

export interface Problem extends Finding {
  readonly sinceMs: WallMs;
}

/**
 * Returns a key that identifies a problem. Findings with the same key describe the same problem.
 */
export function problemKey({ kind, node, resource }: Finding): string {
  return [kind, node ?? "", resource ?? ""].join("\n");
}

/** Sorts critical problems first, and problems of equal severity oldest first. */
export function compareProblems(a: Problem, b: Problem): number {
  const worse = Number(b.severity === "critical") - Number(a.severity === "critical");
  if (worse !== 0 || a.sinceMs !== b.sinceMs) return worse || a.sinceMs - b.sinceMs;
  return problemKey(a) < problemKey(b) ? -1 : 1;
}
