/**
 * Decides whether a resource may be restarted in place without quorum. A DC starts a resource
 * elsewhere only after it has learnt of the stop here. So the result of a restart's stop is kept
 * from the DC, and the resource may start again only for as long as that is so. A permit records
 * this state. Source: docs/adr/0010-alone-without-quorum.md.
 *
 * Invariants:
 * - A stop is either reported or followed by a start without quorum, never both.
 * - The removal of a permit is on disk before its stop is reported.
 */
import type { ResourceId } from "@quorate/core";
import type { StoredRecord } from "./effect.ts";
import { isFailure } from "./failure.ts";
import type { History } from "./history.ts";
import { type PermitRecord, permitRecord, permitRemoval } from "./store-records.ts";
import type { Operation, OperationResult } from "./types.ts";

/** The session prefix in the transition keys of restarts in place. */
export const RESTART_SESSION_PREFIX = "restart-";

/** The exit codes with which a probe reports that the resource is not running. */
const INACTIVE: ReadonlySet<number> = new Set([5, 7]);

export function isRestartStep({ transitionKey }: Pick<Operation, "transitionKey">): boolean {
  return transitionKey.includes(`:${RESTART_SESSION_PREFIX}`);
}

export class RestartPermits {
  readonly #history: History;
  /** The transition key of each resource's unreported stop. */
  readonly #stops: Map<ResourceId, string>;

  constructor(stored: readonly PermitRecord[], history: History) {
    this.#history = history;
    this.#stops = new Map(stored.map(({ resource, transitionKey }) => [resource, transitionKey]));
  }

  /**
   * Returns why the step is not allowed, or null. Call only while the resource has no other
   * operation in progress, except for recurring monitors.
   */
  objection({ resource, task, intervalMs }: Operation): string | null {
    const isStopped = this.#unreportedStop(resource) !== null;
    if (task === "start")
      return isStopped ? null : "it was not stopped for a restart since quorum was lost";
    if (task !== "stop" && !(task === "monitor" && intervalMs > 0))
      return `${task} requires quorum`;
    if (task === "stop" && isStopped) return null;
    return mayRun(this.#history.newest(resource))
      ? null
      : "it was never started here, or has been stopped or migrated";
  }

  /** Call for an allowed step. Returns the records to persist. */
  admit({ resource, task, transitionKey }: Operation): StoredRecord[] {
    if (task === "start") return this.#stops.delete(resource) ? [permitRemoval(resource)] : [];
    if (task !== "stop") return [];
    this.#stops.set(resource, transitionKey);
    return [permitRecord({ resource, transitionKey })];
  }

  /** True if the result must be kept from the DC. */
  withholds(result: OperationResult): boolean {
    const { resource, task, transitionKey } = result.operation;
    const isSuccess = result.status === "done" && !isFailure(result);
    return task === "stop" && isSuccess && this.#stops.get(resource) === transitionKey;
  }

  /** Returns the withheld stop before a start that has done nothing, and has used up its permit. */
  forgoneStop({ operation, status }: OperationResult): OperationResult | null {
    if (operation.task !== "start" || status !== "cancelled" || !isRestartStep(operation))
      return null;
    const newest = this.#history.newest(operation.resource);
    return newest?.operation.task === "stop" ? newest : null;
  }

  /** Ends all permits. Returns the records to persist, and the stops to report after that. */
  revoke(): { readonly records: StoredRecord[]; readonly stops: OperationResult[] } {
    const resources = [...this.#stops.keys()];
    const stops = resources.flatMap((resource) => this.#unreportedStop(resource) ?? []);
    this.#stops.clear();
    return { records: resources.map(permitRemoval), stops };
  }

  #unreportedStop(resource: ResourceId): OperationResult | null {
    const newest = this.#history.newest(resource);
    return newest !== null && this.withholds(newest) ? newest : null;
  }
}

/** `newest` is the resource's last result, apart from those of recurring monitors. */
function mayRun(newest: OperationResult | null): boolean {
  if (newest === null) return false;
  const { task } = newest.operation;
  if (task === "monitor") return !INACTIVE.has(newest.rc);
  return task !== "stop" && task !== "migrate_to";
}
