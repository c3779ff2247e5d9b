/**
 * A cleanup removes operation history only from the CIB. The executor keeps its copy and sends it
 * to every new DC, so the node's record marks how far each resource's history was cleaned. Like the
 * executor's history, the marks last for one boot.
 */
import { type XmlElement, attribute } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { CleanupMark, NodeRecord } from "./replica.ts";

/**
 * The most cleanup marks per node; the oldest are dropped. Marks of deleted resources stay until a
 * DC next reads the executor's history.
 */
const MARKS_MAX = 4_096;

/**
 * Adds a cleanup mark for each removed `lrm_resource` element that has a failure. Other history
 * needs no mark.
 */
export function withCleanupMarks(record: NodeRecord, removed: readonly XmlElement[]): NodeRecord {
  const added = removed.filter(hasFailure).map(markOf);
  if (added.length === 0) return record;
  const resources = new Set(added.map(({ resource }) => resource));
  const others = (record.cleaned ?? []).filter(({ resource }) => !resources.has(resource));
  return { ...record, cleaned: [...others, ...added].slice(-MARKS_MAX) };
}

/**
 * Filters the history that an executor sent, and drops the marks that no longer cover any of it.
 * Successful results are removed as well: a resource without history is probed again.
 */
export function withoutCleanedResults(
  record: NodeRecord,
  history: readonly OperationResult[],
): { readonly record: NodeRecord; readonly history: readonly OperationResult[] } {
  const { cleaned, ...unmarked } = record;
  if (cleaned === undefined) return { record, history };
  const marks = new Map(cleaned.map((mark) => [mark.resource, mark]));
  const isCleaned = (result: OperationResult): boolean =>
    covers(marks.get(result.operation.resource), result);
  const used = new Set(history.filter(isCleaned).map(({ operation }) => operation.resource));
  const kept = cleaned.filter(({ resource }) => used.has(resource));
  return {
    record: kept.length === 0 ? unmarked : { ...unmarked, cleaned: kept },
    history: history.filter((result) => !isCleaned(result)),
  };
}

/**
 * True if the cleanup mark covers the result. A restarted executor may reuse call ids, so the times
 * are compared too.
 */
function covers(mark: CleanupMark | undefined, result: OperationResult): boolean {
  if (mark === undefined) return false;
  return result.callId <= mark.callId && Math.floor(result.rcChangedAtMs / 1_000) <= mark.atSeconds;
}

function hasFailure(history: XmlElement): boolean {
  const id = `${resourceOf(history)}_last_failure_0`;
  return history.children.some((entry) => attribute(entry, "id") === id);
}

function markOf(history: XmlElement): CleanupMark {
  const highest = (name: string): number =>
    Math.max(...history.children.map((entry) => Number(attribute(entry, name) ?? 0)));
  return {
    resource: resourceOf(history),
    callId: highest("call-id"),
    atSeconds: highest("last-rc-change"),
  };
}

function resourceOf(history: XmlElement): ResourceId {
  return attribute(history, "id") ?? "";
}
