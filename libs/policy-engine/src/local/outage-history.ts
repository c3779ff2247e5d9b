/**
 * The results of this node's executor during one period without quorum, and the CIB that follows
 * from them. It stands in for the log, which cannot record them until quorum returns.
 */
import { type Cib, type XmlElement, attribute, failCountAfter } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import { type OperationResult, isFailure, isRestartStep } from "@quorate/executor";
import {
  changeNodeState,
  changeResourceHistory,
  historyOf,
  nodeState,
  recordResult,
  transientAttributes,
  withFailedMonitor,
  withTransientAttributes,
} from "@quorate/replica";
import { pauseAfterMs } from "../resource-state/restart-pause.ts";

/** Beyond this, the oldest results are forgotten. It exceeds what an executor can repeat. */
const RESULTS_MAX = 4_096;
/** Failures that are older than this no longer lengthen the pause before a restart. */
const RECENT_MS = 10 * 60_000;

interface Known {
  readonly result: OperationResult;
  readonly seenAtMs: MonotonicMs;
}

export class OutageHistory {
  readonly #node: NodeName;
  readonly #known = new Map<string, Known>();
  /** The call id up to which each resource's failures have expired (`failure-timeout`). */
  readonly #expired = new Map<ResourceId, number>();

  constructor(node: NodeName) {
    this.#node = node;
  }

  /**
   * Returns true if the result is new. Of equal results, only the one with the lowest call id
   * counts, because only that one reaches the log. Fence devices are left to the next DC.
   */
  add(result: OperationResult, nowMs: MonotonicMs): boolean {
    const { operation, status, rc, rcChangedAtMs, callId } = result;
    if (status === "cancelled" || operation.agent.class === "stonith") return false;
    // Such a monitor only confirms what the log has, possibly with a newer call id
    if (operation.intervalMs > 0 && !isFailure(result) && !isRestartStep(operation)) return false;
    const key = [operation.resource, operation.transitionKey, status, rc, rcChangedAtMs].join(" ");
    const known = this.#known.get(key);
    if (known !== undefined && known.result.callId <= callId) return false;
    this.#known.set(key, { result, seenAtMs: known?.seenAtMs ?? nowMs });
    if (this.#known.size > RESULTS_MAX) this.#known.delete(this.#known.keys().next().value!);
    return true;
  }

  /** Resets the resource's fail count. */
  expire(resource: ResourceId): void {
    const callIds = this.#failuresOf(resource).map(({ result }) => result.callId);
    this.#expired.set(resource, Math.max(0, ...callIds));
  }

  /** Returns when the pause before the resource's next restart ends. */
  restartAtMs(resource: ResourceId): MonotonicMs {
    const times = this.#failuresOf(resource).map(({ seenAtMs }) => seenAtMs);
    const lastMs = Math.max(...times);
    return lastMs + pauseAfterMs(times.filter((atMs) => lastMs - atMs < RECENT_MS).length);
  }

  /**
   * Returns `logged` with the results that it lacks and their fail counts, or null if no resource
   * has failed or been restarted.
   */
  addTo(logged: Cib): Cib | null {
    const newest = new Map(historiesIn(logged, this.#node).map(newestCallId));
    const results = Array.from(this.#known.values(), ({ result }) => result)
      .filter(({ operation, callId }) => callId > (newest.get(operation.resource) ?? Infinity))
      .sort((a, b) => a.callId - b.callId);
    const cib = changeNodeState(logged, this.#node, (state) => results.reduce(withResult, state));
    const hasBegun = results.some(({ operation }) => isRestartStep(operation));
    if (!hasBegun && !historiesIn(cib, this.#node).some(hasOpenFailure)) return null;
    return changeNodeState(cib, this.#node, (state) =>
      withTransientAttributes(state, this.#withFailCounts(cib, state, results.filter(isFailure))),
    );
  }

  #withFailCounts(
    cib: Cib,
    state: XmlElement,
    failures: readonly OperationResult[],
  ): ReadonlyMap<string, string> {
    const isExpired = (name: string): boolean =>
      this.#expired.has(/^(?:fail-count|last-failure)-(.+)#[^#]*$/.exec(name)?.[1] ?? "");
    const values = new Map([...transientAttributes(state)].filter(([name]) => !isExpired(name)));
    for (const { operation, callId, rcChangedAtMs } of failures) {
      const { resource, task, intervalMs } = operation;
      if (callId <= (this.#expired.get(resource) ?? 0)) continue;
      const key = `${resource}#${task}_${intervalMs}`;
      const before = values.get(`fail-count-${key}`) ?? null;
      values.set(`fail-count-${key}`, failCountAfter(cib, task, before));
      values.set(`last-failure-${key}`, String(Math.floor(rcChangedAtMs / 1_000)));
    }
    return values;
  }

  #failuresOf(resource: ResourceId): Known[] {
    return [...this.#known.values()].filter(
      ({ result }) => result.operation.resource === resource && isFailure(result),
    );
  }
}

/** The failed monitor stays in the history, because `on-fail=stop` and `standby` depend on it. */
function withResult(state: XmlElement, result: OperationResult): XmlElement {
  return changeResourceHistory(state, result.operation.resource, (history) =>
    withFailedMonitor(recordResult(history, result), history),
  );
}

function historiesIn(cib: Cib, node: NodeName): readonly XmlElement[] {
  const state = nodeState(cib, node);
  const all = state === null ? [] : historyOf(state);
  return all.filter((history) => attribute(history, "class") !== "stonith");
}

function newestCallId(history: XmlElement): [ResourceId, number] {
  return [attribute(history, "id") ?? "", Math.max(0, ...history.children.map(callIdOf))];
}

/** True if no stop or start has followed the resource's last failure. */
function hasOpenFailure(history: XmlElement): boolean {
  const entry = (suffix: string): XmlElement | undefined =>
    history.children.find((one) => attribute(one, "id") === `${attribute(history, "id")}${suffix}`);
  const [failure, last] = [entry("_last_failure_0"), entry("_last_0")];
  return failure !== undefined && (last === undefined || callIdOf(failure) >= callIdOf(last));
}

function callIdOf(entry: XmlElement): number {
  return Number(attribute(entry, "call-id") ?? "0");
}
