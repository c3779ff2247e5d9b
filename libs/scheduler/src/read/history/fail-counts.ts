/**
 * Reads fail counts from node attributes and applies failure-timeout (see
 * libs/scheduler/rules/1-state.md F8).
 */
import type { Cluster } from "../../model/cluster.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { cloneOf } from "../../model/resource.ts";
import { addScores } from "../../model/score.ts";
import { type XmlElement, parseScore } from "@quorate/cib";
import { featureSetBefore } from "./digests.ts";

export interface Failures {
  readonly count: number;
  /** Time of the last failure in seconds since the epoch; 0 if unknown. */
  readonly last: number;
}

/**
 * True if fail count attribute names may omit the operation, because the CIB's `crm_feature_set` is
 * absent or older than 3.0.13.
 */
export function hasPlainFailCounts(root: XmlElement): boolean {
  return featureSetBefore(root.attributes["crm_feature_set"] ?? "", [3, 0, 13]);
}

const NONE: Failures = { count: 0, last: 0 };

/** True if the node has any fail count attribute. */
export function countsFailures(node: Node): boolean {
  for (const name of node.attributes.keys()) if (name.startsWith("fail-count-")) return true;
  return false;
}

/** Returns the fail count stored in the node's attributes, ignoring failure-timeout. */
export function rawFailCount(cluster: Cluster, resource: Resource, node: Node): Failures {
  let pattern: RegExp | null = null;
  let count = 0,
    last = 0;
  for (const [name, value] of node.attributes) {
    const counts = name.startsWith("fail-count-");
    if (!counts && !name.startsWith("last-failure-")) continue;
    pattern ??= attributePattern(cluster, resource);
    if (!pattern.test(name.slice(counts ? "fail-count-".length : "last-failure-".length))) continue;
    if (counts) count = addScores(count, parseScore(value));
    else last = Math.max(last, Number.parseInt(value, 10) || 0);
  }
  return count === 0 && last === 0 ? NONE : { count, last };
}

/** Returns the fail count, or 0 if more than failure-timeout has passed since the last failure. */
export function effectiveFailCount(cluster: Cluster, resource: Resource, node: Node): Failures {
  const failures = rawFailCount(cluster, resource, node);
  const timeout = resource.failureTimeoutMs / 1000;
  const expired =
    timeout > 0 && failures.last > 0 && cluster.nowMs / 1000 > failures.last + timeout;
  return expired ? { count: 0, last: failures.last } : failures;
}

function attributePattern(cluster: Cluster, resource: Resource): RegExp {
  const anonymous = cloneOf(resource) !== null && !resource.unique;
  const name = anonymous ? resource.configId : (resource.historyName ?? resource.id);
  const escaped = name.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
  return new RegExp(
    `^${escaped}${anonymous ? "(:\\d+)?" : ""}${cluster.plainFailCounts ? "(#.+_\\d+)?" : "#.+_\\d+"}$`,
  );
}
