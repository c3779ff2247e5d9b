/**
 * Marks a resource's history on a node as unverified: it keeps the last known state, and a probe is
 * due. The mark identifies that state, so that a repeated old result cannot end it.
 * Source: docs/adr/0044-unverified-states.md.
 */
import {
  UNVERIFIED_ATTRIBUTE,
  type XmlElement,
  attribute,
  makeElement,
  withAttribute,
} from "@quorate/cib";
import { type OperationResult, changesState, isFailure } from "@quorate/executor";
import { isActive } from "./resource-activity.ts";
import { lastFailureOf } from "./status-section.ts";

/** The state that a monitor's exit code reports, as the exit code of a healthy resource. */
const STATES: Readonly<Record<string, string>> = { 0: "0", 190: "0", 7: "7", 8: "8", 191: "8" };
const [RUNNING, NOT_RUNNING, PROMOTED, FAILED_PROMOTED] = ["0", "7", "8", "9"];
/** "Invalid parameter" and "not installed": after such a probe, a resource counts as stopped. */
const CANNOT_RUN: ReadonlySet<string> = new Set(["2", "5"]);
/** The session in the transition key of an entry that no operation has produced. */
const NO_SESSION = "00000000-0000-0000-0000-000000000000";

export function isUnverified(history: XmlElement): boolean {
  return attribute(history, UNVERIFIED_ATTRIBUTE) !== null;
}

export function asUnverified(history: XmlElement): XmlElement {
  return withAttribute(history, UNVERIFIED_ATTRIBUTE, markOf(history));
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
  if (!isUnverified(history) || !isAfterMark(history, result)) return { ...history, children };
  const after = withAttribute({ ...history, children }, UNVERIFIED_ATTRIBUTE, null);
  if (task !== "monitor") return after;
  // The agent may have been replaced while the resource was unmanaged
  const { provider, class: kind, type } = result.operation.agent;
  const attributes = { ...after.attributes, class: kind, type };
  return withAttribute({ ...after, attributes }, "provider", provider);
}

/**
 * Returns the failure to record if a probe could not verify an active copy, or else null. It must
 * not replace the last known state, which says whether the copy is promoted. For a promoted copy,
 * "not installed" and "invalid parameter" prove nothing either.
 */
export function inconclusiveProbe(
  history: XmlElement,
  result: OperationResult,
): OperationResult | null {
  const { task, intervalMs } = result.operation;
  if (task !== "monitor" || intervalMs > 0 || !isUnverified(history)) return null;
  if (CANNOT_RUN.has(String(result.rc))) return wasPromoted(history) ? { ...result, rc: 1 } : null;
  return isFailure(result) && mayBeActive(history) ? result : null;
}

/** True if `current` ends with a one-off operation that verifies the state in `marked`. */
export function supersedes(current: XmlElement, marked: XmlElement): boolean {
  const last = lastOperationOf(current);
  if (last !== undefined && isProbe(last) && isPresumedAfter(marked, keyOf(last))) return false;
  return markOf(current) !== markOf(marked);
}

/**
 * Returns a history in which the resource of `model` is active with unknown parameters, so that it
 * is stopped if no probe follows. `transition` is the last one whose probes may have missed it.
 */
export function presumedActive(
  model: XmlElement,
  replaced: XmlElement | null,
  transition: number,
): XmlElement {
  const base = replaced ?? model;
  const id = attribute(base, "id");
  const last = replaced === null ? undefined : lastOperationOf(replaced)?.attributes;
  const key = `0:${transition}:${RUNNING}:${NO_SESSION}`;
  const entry = makeElement("lrm_rsc_op", {
    id: `${id}_last_0`,
    operation_key: `${id}_monitor_0`,
    operation: "monitor",
    interval: "0",
    "transition-key": key,
    "transition-magic": `0:${RUNNING};${key}`,
    "call-id": last?.["call-id"] ?? "0",
    "last-rc-change": last?.["last-rc-change"] ?? "0",
    "rc-code": RUNNING,
    "op-status": "0",
  });
  return asUnverified({ ...base, children: [entry] });
}

/** True if the resource was presumed active after the operation with this key had been ordered. */
export function isPresumedAfter(history: XmlElement, transitionKey: string): boolean {
  const key = keyOf(lastOperationOf(history));
  return isPresumed(history) && numberIn(transitionKey) <= numberIn(key);
}

/** True for a result of `presumedActive`. */
export function isPresumed(history: XmlElement): boolean {
  const key = keyOf(lastOperationOf(history));
  return key.endsWith(NO_SESSION) && numberIn(key) > 0;
}

/** Returns the number of the transition that ordered the operation, or NaN. */
export function transitionOf(entry: XmlElement | undefined): number {
  return numberIn(keyOf(entry));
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
  const changes = entries.filter((entry) => changesState(attribute(entry, "operation") ?? ""));
  const changedAt = Math.max(0, ...changes.map(callIdOf));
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

/**
 * A state change ends the recurring operations, but only its own entry shows that. Call this before
 * a probe replaces that entry, or they would seem to run again.
 */
export function withoutEndedMonitors(history: XmlElement): XmlElement {
  const last = lastOperationOf(history);
  if (last === undefined || !changesState(attribute(last, "operation") ?? "")) return history;
  const hasEnded = (entry: XmlElement): boolean =>
    isMonitorEntry(history, entry) && callIdOf(entry) < callIdOf(last);
  return { ...history, children: history.children.filter((entry) => !hasEnded(entry)) };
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
  const isTrusted =
    (isRecurring(failure) || isProbe(failure)) && last !== undefined && !hasFailed(last);
  const rc = exitCodeAfter(failure, history);
  const key = `0:0:${rc}:${NO_SESSION}`;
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
  // A failed probe replaces only the state "stopped", or none
  const last = lastOperationOf(history) ?? failure;
  if (isProbe(failure) && callIdOf(last) === callIdOf(failure) && rc !== FAILED_PROMOTED)
    return NOT_RUNNING;
  const reported = task === "monitor" ? stateOf(failure) : undefined;
  if (reported !== undefined) return reported;
  return rc === FAILED_PROMOTED || task === "demote" || wasPromoted(history) ? PROMOTED : RUNNING;
}

/** True if the resource may be active, even if a failed start or stop has said otherwise. */
export function mayBeActive(history: XmlElement): boolean {
  return isActive(history) || isActive(withoutFailures(history));
}

function markOf(history: XmlElement): string {
  const last = lastOperationOf(history)?.attributes;
  return `${last?.["call-id"] ?? 0}:${last?.["last-rc-change"] ?? 0}`;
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

export function lastOperationOf(history: XmlElement): XmlElement | undefined {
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

function keyOf(entry: XmlElement | undefined): string {
  return entry?.attributes["transition-key"] ?? "";
}

function numberIn(transitionKey: string): number {
  return Number(transitionKey.split(":")[1]);
}

function callIdOf(entry: XmlElement): number {
  return Number(attribute(entry, "call-id"));
}
