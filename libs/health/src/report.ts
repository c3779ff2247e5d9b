/** Combines a node's own findings with the recorded conditions into the list that users see. */
import type { NodeName, Problem, WallMs } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { weigh } from "./acceptance.ts";
import {
  type Condition,
  type Finding,
  type Recorded,
  compareSeverities,
  conditionKey,
} from "./condition.ts";
import { entryOf, entryName } from "./finding.ts";

export interface HealthReport {
  /** Worst first. The other fields are extracts of this list, in their released forms. */
  readonly conditions: readonly Condition[];
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
}

export interface ReportInput {
  readonly node: NodeName;
  /** The rules' current findings on this node. */
  readonly found: readonly Finding[];
  readonly recorded: readonly Recorded[];
  readonly replica: Pick<Replica, "documents">;
  readonly wallMs: WallMs;
}

export type HealthVerdict = "ok" | "warning" | "critical";

export function healthReport({
  node,
  found,
  recorded,
  replica,
  wallMs,
}: ReportInput): HealthReport {
  const since = new Map(recorded.map((one) => [conditionKey(one), one.sinceMs]));
  const own = found
    .filter((one) => entryOf(one).scope !== "node" || one.detail !== undefined)
    .map((one): Condition => ({ ...one, sinceMs: since.get(conditionKey(one)) ?? null }));
  const keys = new Set(own.map(conditionKey));
  // A record outlasts its cause for a while. Of the cluster's state, this node knows better
  const others = recorded.filter(
    (one) => !keys.has(conditionKey(one)) && entryOf(one).scope !== "cluster",
  );
  const conditions = [...own, ...others]
    .map((one) => weigh(one, replica, wallMs))
    .toSorted(compareSeverities);
  const isObservable = (one: Finding): boolean => {
    const { detail, isSeenByPeers = false } = entryOf(one);
    return detail !== undefined && (isSeenByPeers || one.node === node);
  };
  const lines = (list: "warning" | "note"): readonly string[] =>
    [...own, ...others.filter((one) => !isObservable(one))]
      .filter((one) => (entryOf(one).legacy ?? "warning") === list)
      .map(({ detail, text }) => detail ?? text);
  const problems = distinct(conditions).flatMap(asProblem);
  return { conditions, problems, warnings: lines("warning"), notes: lines("note") };
}

/** Keeps the first condition of each kind and subject. */
export function distinct<One extends Finding>(conditions: readonly One[]): readonly One[] {
  const first = new Map(conditions.toReversed().map((one) => [conditionKey(one), one]));
  return [...new Set(conditions)].filter((one) => first.get(conditionKey(one)) === one);
}

/** Drops the findings that another one explains, unless their alert is open already. */
export function withoutConsequences<One extends Finding>(
  found: readonly One[],
  open: readonly Finding[],
): readonly One[] {
  return found.filter((one) => {
    const { causes = [] } = entryOf(one);
    const isExplained = causes.some((name) => found.some((other) => entryName(other) === name));
    return !isExplained || open.some((other) => conditionKey(other) === conditionKey(one));
  });
}

/** True if the condition counts towards the verdict. */
export function isFault(condition: Finding): boolean {
  return condition.severity !== "info" && entryOf(condition).isAdvisory !== true;
}

export function verdictOf(conditions: readonly Finding[]): HealthVerdict {
  const faults = conditions.filter(isFault);
  if (faults.some(({ severity }) => severity === "critical")) return "critical";
  return faults.length > 0 ? "warning" : "ok";
}

/** Returns the remark that follows a verdict while services are recovering, or "". */
export function recoveryRemark(conditions: readonly Finding[]): string {
  const ids = conditions.flatMap(({ kind, resource }) => (kind === "recovering" ? resource! : []));
  if (ids.length === 0) return "";
  return ` (recovering: ${ids[0]}${ids.length > 1 ? " and others" : ""})`;
}

export function blocksWork(condition: Finding): boolean {
  return isFault(condition) && entryOf(condition).blocksWork === true;
}

function asProblem({ kind, severity, node, resource, text, sinceMs }: Condition): Problem[] {
  if (severity === "info" || sinceMs === null) return [];
  return [{ kind, severity, node, resource, text, sinceMs }];
}
