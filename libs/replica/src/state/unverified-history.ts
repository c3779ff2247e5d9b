/**
 * Marks a resource's history on a node as unverified: it keeps the last known state, and a probe is
 * due. The mark identifies that state, so that a repeated old result cannot end it.
 * Source: docs/adr/0044-unverified-states.md.
 */
import { UNVERIFIED_ATTRIBUTE, type XmlElement, attribute, withAttribute } from "@quorate/cib";
import { type OperationResult, isFailure } from "@quorate/executor";
import { isActive } from "./resource-activity.ts";
import { lastFailureOf } from "./status-section.ts";

/** The state that a monitor's exit code reports, as the exit code of a healthy resource. */
const STATES: Readonly<Record<string, string>> = { 0: "0", 190: "0", 7: "7", 8: "8", 191: "8" };
const [RUNNING, NOT_RUNNING, PROMOTED, FAILED_PROMOTED] = ["0", "7", "8", "9"];
/** "Invalid parameter" and "not installed": after such a probe, a resource counts as stopped. */
const CANNOT_RUN: ReadonlySet<string> = new Set(["2", "5"]);

export function isUnverified(history: XmlElement): boolean {
  return attribute(history, UNVERIFIED_ATTRIBUTE) !== null;
}

export function asUnverified(history: XmlElement): XmlElement {
  const last = lastOperationOf(history)?.attributes;
  const mark = `${last?.["call-id"] ?? 0}:${last?.["last-rc-change"] ?? 0}`;
  return withAttribute(history, UNVERIFIED_ATTRIBUTE, mark);
}

/**
 * True if the result is newer than the last known state of an unverified history. A restarted
 * executor may reuse call ids, so the times are compared too.
 */
export function isAfterMark(history: XmlElement, result: OperationResult): boolean {
  const [callId, atSeconds] = attribute(history, UNVERIFIED_ATTRIBUTE)!.split(":").map(Number);
  return result.callId > callId! || Math.floor(result.rcChangedAtMs / 1_000) > atSeconds!;
}

/**
 * Prepares a history for a new result. A probe or a state change ends the mark. A probe that finds
 * another state also removes the recurring operations, which would outvote it.
 */
export function verifiedBy(history: XmlElement, result: OperationResult): XmlElement {
  const { task, intervalMs } = result.operation;
  if (intervalMs > 0) return history;
  const found = task === "monitor" && result.status === "done" ? STATES[result.rc] : undefined;
  const children = history.children.filter(
    (entry) => found === undefined || !isMonitorEntry(history, entry) || stateOf(entry) === found,
  );
  const isVerified = isUnverified(history) && isAfterMark(history, result);
  const after = { ...history, children };
  return isVerified ? withAttribute(after, UNVERIFIED_ATTRIBUTE, null) : after;
}

/**
 * True for a failed probe of an instance that was last known as promoted. It must not replace that
 * state: the scheduler would read it as unpromoted, and could promote another instance.
 */
export function leavesPromoted(history: XmlElement, result: OperationResult): boolean {
  const { task, intervalMs } = result.operation;
  const isFailedProbe = task === "monitor" && intervalMs === 0 && isFailure(result);
  return isFailedProbe && isUnverified(history) && wasPromoted(history);
}

/**
 * Reduces a history to its last known state and its healthy recurring operations. A failed start,
 * stop or other one-off operation leaves the resource active, with unknown parameters. So if no
 * probe follows, the scheduler restarts it instead of trusting it.
 */
export function withoutFailures(history: XmlElement): XmlElement {
  const last = lastOperationOf(history);
  const entries = history.children.toSorted((a, b) => callIdOf(a) - callIdOf(b));
  // A state change ends the recurring operations, but their entries may remain
  const changedAt = last === undefined || isProbe(last) ? 0 : callIdOf(last);
  const monitors = entries.filter(
    (entry) => isMonitorEntry(history, entry) && !hasFailed(entry) && callIdOf(entry) > changedAt,
  );
  const failure = entries.findLast(
    (entry) =>
      hasFailed(entry) &&
      callIdOf(entry) >= (last === undefined ? 0 : callIdOf(last)) &&
      (!isRecurring(entry) || isMonitorEntry(history, entry)),
  );
  if (failure === undefined)
    return { ...history, children: last === undefined ? monitors : [last, ...monitors] };
  const state = stateAfter(failure, history);
  const agreeing = monitors.filter((entry) => stateOf(entry) === attribute(state, "rc-code"));
  return { ...history, children: [state, ...agreeing] };
}

export function withoutRecurring(history: XmlElement): XmlElement {
  const children = history.children.filter((entry) => !isMonitorEntry(history, entry));
  return { ...history, children };
}

/** Returns the entry of a probe that finds the state which the failure has left. */
function stateAfter(failure: XmlElement, history: XmlElement): XmlElement {
  const id = attribute(history, "id");
  const last = lastOperationOf(history);
  const { "op-digest": digest, ...attributes } = (last ?? failure).attributes;
  const isTrusted = isRecurring(failure) && last !== undefined && !hasFailed(last);
  const rc = exitCodeAfter(failure, history);
  const key = `0:0:${rc}:00000000-0000-0000-0000-000000000000`;
  const { "op-restart-digest": _restart, ...untrusted } = attributes;
  return {
    ...failure,
    attributes: {
      ...(isTrusted && digest !== undefined ? { ...attributes, "op-digest": digest } : untrusted),
      id: `${id}_last_0`,
      operation_key: `${id}_monitor_0`,
      operation: "monitor",
      interval: "0",
      "transition-key": key,
      "transition-magic": `0:${rc};${key}`,
      "exit-reason": "",
      "rc-code": rc,
      "op-status": "0",
    },
  };
}

function exitCodeAfter(failure: XmlElement, history: XmlElement): string {
  const { operation: task, "rc-code": rc = "" } = failure.attributes;
  if (isProbe(failure) && CANNOT_RUN.has(rc)) return NOT_RUNNING;
  const reported = task === "monitor" ? stateOf(failure) : undefined;
  if (reported !== undefined) return reported;
  return rc === FAILED_PROMOTED || task === "demote" || wasPromoted(history) ? PROMOTED : RUNNING;
}

/** True if the resource may be active, even if a failed start or stop has said otherwise. */
export function mayBeActive(history: XmlElement): boolean {
  return isActive(withoutFailures(history));
}

function wasPromoted(history: XmlElement): boolean {
  const last = lastOperationOf(history);
  return (
    last !== undefined && (attribute(last, "operation") === "promote" || stateOf(last) === PROMOTED)
  );
}

function hasFailed(entry: XmlElement): boolean {
  if (attribute(entry, "op-status") !== "0") return true;
  const expected = attribute(entry, "transition-key")?.split(":")[2];
  return !isProbe(entry) && stateOf(entry) !== expected;
}

function stateOf(entry: XmlElement): string | undefined {
  return STATES[attribute(entry, "rc-code") ?? ""];
}

function lastOperationOf(history: XmlElement): XmlElement | undefined {
  const id = `${attribute(history, "id")}_last_0`;
  return history.children.find((entry) => attribute(entry, "id") === id);
}

/** True for the current result of a recurring operation, but not for the copy of its failure. */
function isMonitorEntry(history: XmlElement, entry: XmlElement): boolean {
  return isRecurring(entry) && entry !== lastFailureOf(history);
}

function isRecurring(entry: XmlElement): boolean {
  return attribute(entry, "interval") !== "0";
}

function isProbe(entry: XmlElement): boolean {
  return attribute(entry, "operation") === "monitor" && !isRecurring(entry);
}

function callIdOf(entry: XmlElement): number {
  return Number(attribute(entry, "call-id"));
}
