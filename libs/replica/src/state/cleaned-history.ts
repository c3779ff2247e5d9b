/**
 * A cleanup removes operation history only from the CIB. The executor keeps its own copy of the
 * history and sends that copy to every new DC. So the node's record stores a cleanup mark per
 * resource: the newest result that a cleanup removed. Like the executor's history, the marks last
 * for one boot.
 */
import { type XmlElement, attribute } from "@quorate/cib";
import { INTERLOCK_LEVEL, type NodeName, type ResourceId, UNVERIFIED_LEVEL } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";
import { holdersOf } from "./holder-ledger.ts";
import type { CleanupMark, NodeRecord, Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";
import { resourceHistory } from "./status-section.ts";

/**
 * The maximum number of cleaned-up resources to remember per node; the oldest entries are dropped.
 * The entry of a deleted resource stays until a DC next reads the executor's whole history.
 */
const MARKS_MAX = 4_096;

/** Records in the node's record that the `lrm_resource` elements in `removed` were cleaned up. */
export function withCleanupMarks(
  record: NodeRecord,
  removed: readonly XmlElement[],
  featureLevel: number,
): NodeRecord {
  // A history that an earlier cleanup has kept may end before the failure that it removed
  const earlier = featureLevel >= UNVERIFIED_LEVEL ? (record.cleaned ?? []) : [];
  const floors = new Map(earlier.map((mark) => [mark.resource, mark]));
  const added = removed.map((history) => markOf(history, floors.get(resourceOf(history))));
  if (added.length === 0) return record;
  const resources = new Set(added.map(({ resource }) => resource));
  const others = (record.cleaned ?? []).filter(({ resource }) => !resources.has(resource));
  return { ...record, cleaned: [...others, ...added].slice(-MARKS_MAX) };
}

/**
 * Removes the results that a cleanup has already cleared from the history that an executor sent,
 * and forgets the cleanups that no longer match any result. Cleared successful results are removed
 * too, because a resource without history is probed again. From `UNVERIFIED_LEVEL` on, healthy
 * recurring operations stay, as they do in the CIB.
 */
export function withoutCleanedResults(
  record: NodeRecord,
  history: readonly OperationResult[],
  featureLevel: number,
): { readonly record: NodeRecord; readonly history: readonly OperationResult[] } {
  const { cleaned, ...unmarked } = record;
  if (cleaned === undefined) return { record, history };
  const marks = new Map(cleaned.map((mark) => [mark.resource, mark]));
  const stays = (result: OperationResult): boolean =>
    featureLevel >= UNVERIFIED_LEVEL && result.operation.intervalMs > 0 && !isFailure(result);
  const isCleaned = (result: OperationResult): boolean =>
    !stays(result) && covers(marks.get(result.operation.resource), result);
  const used = new Set(history.filter(isCleaned).map(({ operation }) => operation.resource));
  const kept = cleaned.filter(({ resource }) => used.has(resource));
  return {
    record: kept.length === 0 ? unmarked : { ...unmarked, cleaned: kept },
    history: history.filter((result) => !isCleaned(result)),
  };
}

/**
 * True for the monitor of a deleted resource that a cleanup has forgotten. Its result would bring
 * the resource back without its orders, and the resource would then stop under its users.
 */
export function isForgottenMonitor(
  replica: Replica,
  node: NodeName,
  { operation: { resource, intervalMs } }: OperationResult,
): boolean {
  return (
    replica.featureLevel >= INTERLOCK_LEVEL &&
    intervalMs > 0 &&
    !resourceIndex(replica).topOf.has(configuredId(resource)) &&
    resourceHistory(replica.cib, node, resource) === null &&
    !holdersOf(replica.ledger, resource).some((one) => one.node === node) &&
    (replica.nodes.get(node)?.cleaned ?? []).some((mark) => mark.resource === resource)
  );
}

/**
 * True if the cleanup that `mark` describes has removed this result. A restarted executor may reuse
 * call ids, so the times are compared too.
 */
function covers(mark: CleanupMark | undefined, result: OperationResult): boolean {
  if (mark === undefined) return false;
  return result.callId <= mark.callId && Math.floor(result.rcChangedAtMs / 1_000) <= mark.atSeconds;
}

function markOf(history: XmlElement, floor: CleanupMark | undefined): CleanupMark {
  const highest = (name: string): number =>
    Math.max(...history.children.map((entry) => Number(attribute(entry, name) ?? 0)));
  return {
    resource: resourceOf(history),
    callId: Math.max(highest("call-id"), floor?.callId ?? -Infinity),
    atSeconds: Math.max(highest("last-rc-change"), floor?.atSeconds ?? -Infinity),
  };
}

function resourceOf(history: XmlElement): ResourceId {
  return attribute(history, "id") ?? "";
}
