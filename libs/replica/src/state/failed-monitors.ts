/**
 * Keeps a failed recurring monitor in the history after the resource was stopped or restarted:
 * `on-fail=stop` and `on-fail=standby` depend on it, and the status shows its reason. The entry
 * lasts only as long as its fail count, and only while the scheduler reads it as recovered.
 */
import { type XmlElement, attribute } from "@quorate/cib";
import { historyOf, transientAttributes, withHistory } from "./status-section.ts";

/** After one of these, the scheduler plans no further recovery from an earlier failure. */
const RECOVERIES: ReadonlySet<string | null> = new Set([
  "stop",
  "start",
  "promote",
  "migrate_from",
]);

/** `before` and `after` are a resource's history before and after new results. */
export function withFailedMonitor(after: XmlElement, before: XmlElement | null): XmlElement {
  const failure = before === null ? undefined : failedMonitorOf(before);
  if (before === null || failure === undefined) return after;
  const own = entryOf(after, "last_failure_0");
  if (own !== undefined && own !== failure) return after;
  if (isRecovered(after, failure))
    return own === undefined ? { ...after, children: [...after.children, failure] } : after;
  // A demote has replaced the recovery, so the failure would be acted on a second time
  return isRecovered(before, failure) ? without(after, failure) : after;
}

/** Returns the resource id in a fail count attribute's name, or null for any other attribute. */
export function failedResource(attributeName: string): string | null {
  return /^(?:fail-count|last-failure)-(.+)#[^#]*$/.exec(attributeName)?.[1] ?? null;
}

export function hasFailCount(state: XmlElement, resource: string | null): boolean {
  return [...transientAttributes(state)].some(
    ([name, value]) => name.startsWith(`fail-count-${resource}#`) && value !== "0",
  );
}

/** Removes a node's recovered monitor failures, except those that `isKept` selects. */
export function withoutRecoveredFailures(
  state: XmlElement,
  isKept: (resource: string | null) => boolean = () => false,
): XmlElement {
  const before = historyOf(state);
  const after = before.map((history) => {
    const failure = failedMonitorOf(history);
    const isOver = failure !== undefined && isRecovered(history, failure);
    return isOver && !isKept(attribute(history, "id")) ? without(history, failure) : history;
  });
  return after.every((one, at) => one === before[at]) ? state : withHistory(state, after);
}

function entryOf(history: XmlElement, suffix: string): XmlElement | undefined {
  const id = `${attribute(history, "id")}_${suffix}`;
  return history.children.find((entry) => attribute(entry, "id") === id);
}

function failedMonitorOf(history: XmlElement): XmlElement | undefined {
  const failure = entryOf(history, "last_failure_0");
  return failure === undefined || attribute(failure, "interval") === "0" ? undefined : failure;
}

/** True if the resource was stopped, started or promoted after the failure. */
export function isRecovered(history: XmlElement, failure: XmlElement): boolean {
  const last = entryOf(history, "last_0");
  return (
    last !== undefined &&
    RECOVERIES.has(attribute(last, "operation")) &&
    Number(attribute(last, "call-id")) > Number(attribute(failure, "call-id"))
  );
}

function without(history: XmlElement, entry: XmlElement): XmlElement {
  return { ...history, children: history.children.filter((one) => one !== entry) };
}
