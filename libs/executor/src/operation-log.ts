/** The recent agent runs of one node with their output, within a memory limit. */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { OperationResult } from "./types.ts";

/** One run of an agent. Contains no secrets. */
export interface OperationRecord extends Pick<OperationResult, "status" | "rc" | "exitReason"> {
  readonly node: NodeName;
  readonly resource: ResourceId;
  readonly task: string;
  readonly intervalMs: number;
  readonly startedAtMs: WallMs;
  readonly elapsedMs: number;
  readonly isFailure: boolean;
  readonly stdout: string;
  readonly stderr: string;
  /** After a timeout: one line per process of the agent, and one for the machine's load. */
  readonly evidence: readonly string[];
}

export interface OperationQuery {
  /** Ids of primitives. An id includes all its instances. */
  readonly resources: readonly ResourceId[];
  /** 0 means all. */
  readonly limit: number;
  readonly failuresOnly: boolean;
}

/** The limit applies to a resource's failures and to its other records separately. */
export const RECORDS_PER_RESOURCE_MAX = 20;
/** In characters. Above this size the oldest records are dropped, failures last. */
export const OPERATION_LOG_SIZE_MAX: number = 2 * 1_048_576;
const RECORD_OVERHEAD = 300;

export class OperationLog {
  /** Each list is ordered oldest first. */
  readonly #byResource = new Map<ResourceId, readonly OperationRecord[]>();
  #size = 0;

  /** A successful recurring monitor replaces its previous run, if that was successful too. */
  add(record: OperationRecord): void {
    const records = this.#byResource.get(record.resource) ?? [];
    const alike = records.filter(({ isFailure }) => isFailure === record.isFailure);
    const oldest = alike.length < RECORDS_PER_RESOURCE_MAX ? undefined : alike[0];
    const dropped = isRoutine(record, records.at(-1)) ? records.at(-1) : oldest;
    this.#byResource.set(record.resource, [...records.filter((one) => one !== dropped), record]);
    this.#size += recordSize(record) - (dropped === undefined ? 0 : recordSize(dropped));
    if (this.#size > OPERATION_LOG_SIZE_MAX) this.#shrink();
  }

  /** True if a monitor has given the same answer as last time, with only monitors in between. */
  isRepeat({ resource, task, intervalMs, status, rc }: OperationRecord): boolean {
    if (intervalMs === 0 || status !== "done") return false;
    const previous = this.#byResource
      .get(resource)
      ?.findLast((one) => one.intervalMs === 0 || one.intervalMs === intervalMs);
    if (previous?.task !== task || previous.intervalMs === 0) return false;
    return previous.status === status && previous.rc === rc;
  }

  /** Returns the matching records, newest first. */
  list({ resources, limit, failuresOnly }: OperationQuery): readonly OperationRecord[] {
    const wanted = new Set(resources);
    const found = [...this.#byResource]
      .filter(([id]) => wanted.has(id.replace(/:\d+$/, "")))
      .flatMap(([, records]) => records.filter(({ isFailure }) => isFailure || !failuresOnly));
    return newestRecords(found, limit);
  }

  /** All failures, oldest first. */
  get failures(): readonly OperationRecord[] {
    return this.#all().filter(({ isFailure }) => isFailure);
  }

  #all(): OperationRecord[] {
    return [...this.#byResource.values()].flat().sort((a, b) => a.startedAtMs - b.startedAtMs);
  }

  /** Frees a quarter of the space at once, so that not every new record needs a sort. */
  #shrink(): void {
    const dropped = new Set<OperationRecord>();
    for (const record of this.#all().sort((a, b) => Number(a.isFailure) - Number(b.isFailure))) {
      if (this.#size <= 0.75 * OPERATION_LOG_SIZE_MAX) break;
      dropped.add(record);
      this.#size -= recordSize(record);
    }
    for (const [id, records] of this.#byResource) {
      const kept = records.filter((record) => !dropped.has(record));
      if (kept.length === 0) this.#byResource.delete(id);
      else this.#byResource.set(id, kept);
    }
  }
}

/** Sorts the records newest first, and applies `limit` unless it is 0. */
export function newestRecords(
  records: readonly OperationRecord[],
  limit: number,
): OperationRecord[] {
  const sorted = records.toReversed().sort((a, b) => b.startedAtMs - a.startedAtMs);
  return limit === 0 ? sorted : sorted.slice(0, limit);
}

/** The approximate size of a record, in characters. */
export function recordSize({ stdout, stderr, exitReason, evidence }: OperationRecord): number {
  return [stdout, stderr, exitReason, ...evidence].reduce(
    (sum, { length }) => sum + length,
    RECORD_OVERHEAD,
  );
}

function isRoutine(record: OperationRecord, previous: OperationRecord | undefined): boolean {
  return [record, previous].every(
    (one) => one !== undefined && one.intervalMs > 0 && !one.isFailure,
  );
}
