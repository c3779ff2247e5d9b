/**
 * Stores shutdown locks, which keep a cleanly stopped node's resources from starting elsewhere.
 * A lock is the attribute `shutdown-lock` of the resource's history on that node, and holds the
 * time of the shutdown. It outlasts a reboot, and ends with a start, a cleanup or a fencing.
 */
import { type XmlElement, attribute, withAttribute } from "@quorate/cib";
import { SHUTDOWN_LOCK_LEVEL } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";
import { isActive } from "./resource-activity.ts";
import { historyOf, withHistory } from "./status-section.ts";

const LOCK = "shutdown-lock";

/** Sets or removes the lock in a history to which `result` was just added. */
export function withLockAfter(
  history: XmlElement,
  result: OperationResult,
  featureLevel: number,
): XmlElement {
  const { task, intervalMs, meta } = result.operation;
  if (featureLevel < SHUTDOWN_LOCK_LEVEL || intervalMs > 0) return history;
  const before = attribute(history, LOCK);
  const since = task === "stop" ? (meta["shutdown_lock"] ?? null) : before;
  const after = since === null || isFailure(result) || isActive(history) ? null : since;
  return after === before ? history : withAttribute(history, LOCK, after);
}

export function withoutLock(history: XmlElement): XmlElement {
  return withAttribute(history, LOCK, null);
}

/** Copies the locks of a `node_state` element into the one whose history has replaced it. */
export function withLocksOf(
  before: XmlElement,
  after: XmlElement,
  featureLevel: number,
): XmlElement {
  const locked = historyOf(before).filter((history) => attribute(history, LOCK) !== null);
  if (featureLevel < SHUTDOWN_LOCK_LEVEL || locked.length === 0) return after;
  const histories = new Map(historyOf(after).map((one) => [attribute(one, "id"), one]));
  for (const old of locked) {
    const id = attribute(old, "id");
    const history = histories.get(id) ?? { ...old, children: [] };
    if (!isActive(history)) histories.set(id, withAttribute(history, LOCK, attribute(old, LOCK)));
  }
  return withHistory(after, [...histories.values()]);
}
