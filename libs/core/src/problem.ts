/**
 * Something that is wrong and stays so until it is mended: a full disk, a resource that is stopped
 * though it should run. Every node shows it, events tell when it begins and ends, and `crm_mon -s`
 * warns of it.
 */
import type { NodeName, ResourceId, WallMs } from "./ids.ts";

export const PROBLEM_SEVERITIES = ["warning", "critical"] as const;
/** `critical`: a service does not run, or is in danger now. */
export type ProblemSeverity = (typeof PROBLEM_SEVERITIES)[number];

/** What somebody finds wrong now. */
export interface Finding {
  /** For programs, for example `disk` or `resource-stopped`. */
  readonly kind: string;
  readonly severity: ProblemSeverity;
  /** Null: it is not about one node. */
  readonly node: NodeName | null;
  /** Null: it is not about one resource. */
  readonly resource: ResourceId | null;
  /**
   * A sentence for people that names what it is about. Without numbers that change all the time.
   */
  readonly text: string;
}

export interface Problem extends Finding {
  readonly sinceMs: WallMs;
}

/** Two findings with the same key are one problem. */
export function problemKey({ kind, node, resource }: Finding): string {
  return [kind, node ?? "", resource ?? ""].join("\n");
}

/** Worst first, then oldest first. */
export function compareProblems(a: Problem, b: Problem): number {
  const worse = Number(b.severity === "critical") - Number(a.severity === "critical");
  if (worse !== 0 || a.sinceMs !== b.sinceMs) return worse || a.sinceMs - b.sinceMs;
  return problemKey(a) < problemKey(b) ? -1 : 1;
}
