/** The last result of each operation on this node, which shows which resources are active here. */
import type { ResourceId, WallMs } from "@quorate/core";
import { OCF_EXIT } from "@quorate/ocf";
import { type StoredRecord } from "./effect.ts";
import { isFailure } from "./failure.ts";
import { type StoredResult, historyRemoval, historyRecord, operationKey } from "./store-records.ts";
import type { Operation, OperationResult } from "./types.ts";
import type { Period } from "./watch-target.ts";

/** Tasks that change a resource's state. As in Pacemaker, they end its recurring monitors. */
const STATE_CHANGES: ReadonlySet<string> = new Set([
  "start",
  "stop",
  "promote",
  "demote",
  "migrate_to",
  "migrate_from",
  "reload",
  "reload-agent",
]);
/** Tasks that say nothing about the state of a resource. */
const STATELESS: ReadonlySet<string> = new Set(["notify", "meta-data", "validate-all"]);
const MIGRATIONS: ReadonlySet<string> = new Set(["migrate_to", "migrate_from"]);
/** Tasks that leave a resource active on this node if they succeed. */
export const LAUNCHES: readonly string[] = [...STATE_CHANGES].filter(
  (task) => task !== "stop" && task !== "migrate_to",
);

/** The exit reason of a recurring operation that a transition has cancelled. */
export const CANCELLED_BY_DC = "cancelled by the DC";

export function changesState(task: string): boolean {
  return STATE_CHANGES.has(task);
}

export function isProbe({ task, intervalMs }: Pick<Operation, "task" | "intervalMs">): boolean {
  return task === "monitor" && intervalMs === 0;
}

export function isReload(task: string): boolean {
  return task === "reload" || task === "reload-agent";
}

export function isTask(task: string): boolean {
  return task === "monitor" || STATE_CHANGES.has(task) || STATELESS.has(task);
}

export class History {
  readonly #results: Map<string, OperationResult>;

  constructor(results: Iterable<OperationResult>) {
    this.#results = new Map(
      Array.from(results, (result) => [operationKey(result.operation), result]),
    );
  }

  last(operation: Pick<Operation, "resource" | "task" | "intervalMs">): OperationResult | null {
    return this.#results.get(operationKey(operation)) ?? null;
  }

  /** Returns all results in call id order, oldest first. */
  all(): OperationResult[] {
    return [...this.#results.values()].toSorted((a, b) => a.callId - b.callId);
  }

  /**
   * Returns the results that determine resource state, in call id order. These are the latest
   * successful non-recurring result of each resource, plus all results of failed operations,
   * recurring operations and migrations (which come in pairs). A reload says nothing about the
   * resource's role, nor does a probe's "not installed", so the result before those is kept too.
   */
  relevant(): OperationResult[] {
    const passed = new Set<ResourceId>();
    const kept = this.all()
      .toReversed()
      .filter((result) => {
        const { resource, task, intervalMs } = result.operation;
        const isAlwaysKept = intervalMs > 0 || MIGRATIONS.has(task) || isFailure(result);
        if (!isAlwaysKept && passed.has(resource)) return false;
        if (isReload(task)) passed.delete(resource);
        else if (!isAlwaysKept && result.rc !== OCF_EXIT.notInstalled) passed.add(resource);
        return true;
      });
    return kept.toReversed();
  }

  /** True if the last start succeeded and no stop followed it. */
  isStarted(resource: ResourceId): boolean {
    const start = this.last({ resource, task: "start", intervalMs: 0 });
    const stop = this.last({ resource, task: "stop", intervalMs: 0 });
    return (
      start !== null &&
      start.status === "done" &&
      start.rc === 0 &&
      start.callId > (stop?.callId ?? 0)
    );
  }

  /** Returns the resource's newest result that is not from a recurring operation, or null. */
  newest(resource: ResourceId): OperationResult | null {
    const isOwn = ({ operation }: OperationResult): boolean =>
      operation.resource === resource && operation.intervalMs === 0;
    return this.all().findLast(isOwn) ?? null;
  }

  /** Returns what `newest` returns, for all resources. */
  newestOfEach(): OperationResult[] {
    const once = this.all().filter(({ operation }) => operation.intervalMs === 0);
    return [...new Map(once.map((result) => [result.operation.resource, result])).values()];
  }

  /** Returns the operation as the agent knows it: an agent of OCF 1.0 has no `reload-agent`. */
  forAgent(operation: Operation): Operation {
    if (!isReload(operation.task)) return operation;
    const latest = this.all().findLast(
      (result) => result.operation.resource === operation.resource && result.reload !== undefined,
    );
    return { ...operation, task: latest?.reload?.action ?? operation.task };
  }

  /** Returns when the resource's last state-changing operation ended, or null if there is none. */
  lastChangeAtMs(resource: ResourceId): WallMs | null {
    const ends = this.all()
      .filter(({ operation }) => operation.resource === resource && changesState(operation.task))
      .map(({ startedAtMs, execMs }) => startedAtMs + execMs);
    return ends.length === 0 ? null : Math.max(...ends);
  }

  /** Returns when the operations ran that may have started a daemon of the resource. */
  launches(resource: ResourceId): Period[] {
    return LAUNCHES.flatMap((task) => this.last({ resource, task, intervalMs: 0 }) ?? []).map(
      ({ startedAtMs, execMs }) => ({ fromMs: startedAtMs, toMs: startedAtMs + execMs }),
    );
  }

  /**
   * Records a result and returns the records to persist. Ignores cancelled and stateless
   * operations.
   */
  put(result: OperationResult, held?: StoredResult["held"]): StoredRecord[] {
    if (result.status === "cancelled" || STATELESS.has(result.operation.task)) return [];
    this.#results.set(operationKey(result.operation), result);
    return [historyRecord(held === undefined ? result : { ...result, held })];
  }

  forget(which: (operation: Operation) => boolean): StoredRecord[] {
    const keys = [...this.#results.values()]
      .filter(({ operation }) => which(operation))
      .map(({ operation }) => operationKey(operation));
    for (const key of keys) this.#results.delete(key);
    return keys.map(historyRemoval);
  }

  /**
   * Removes the results of a resource's recurring operations, which a state change makes obsolete.
   */
  forgetRecurring(resource: ResourceId): StoredRecord[] {
    return this.forget((operation) => operation.resource === resource && operation.intervalMs > 0);
  }
}
