/**
 * Remembers the disks that agents have found in place of the granted ones. A start that is held for
 * its disk reads it again after a pause, because the cause may end without any change in the
 * cluster. An instance lasts for one leadership term. Source: docs/internals/disks.md.
 */
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import {
  type Definition,
  type OperationResult,
  grantedDisk,
  isDiskRequest,
  isSameDefinition,
} from "@quorate/executor";
import type { OperationAction } from "../../io/action-to-operation.ts";

export interface DiskRequest {
  readonly disk: string;
  /** True once the pause has ended. */
  readonly isDue: boolean;
  /** True if the device has shown another disk at each attempt. The next one awaits the pause. */
  readonly isUnstable: boolean;
}

interface Entry extends Definition {
  readonly resource: ResourceId;
  readonly disk: string;
  /** The starts in a row that were granted a disk, and found another. */
  readonly misses: number;
  readonly pauseMs: number;
  /** Null once the disk may be read again. */
  pausedUntilMs: MonotonicMs | null;
}

const PAUSE = { minMs: 15_000, maxMs: 60_000 };
const MISSES_MAX = 3;

export class DiskRequests {
  readonly #entries = new Map<string, Entry>();
  /** The keys of the starts that the last plan has left out. */
  #held: ReadonlySet<string> = new Set();

  /** Returns the request that was made under the start's definition. */
  of(start: OperationAction): DiskRequest | undefined {
    const entry = this.#entryOf(start.node, { ...start, agent: start.agent! });
    if (entry === undefined) return undefined;
    const { disk, pausedUntilMs, misses } = entry;
    return { disk, isDue: pausedUntilMs === null, isUnstable: misses > MISSES_MAX };
  }

  /** Call for every plan. Forgets the requests of the resources that it does not start. */
  onPlan(starts: readonly OperationAction[], held: readonly OperationAction[]): void {
    const planned = new Set(starts.map(({ resource }) => resource));
    for (const [key, { resource }] of this.#entries)
      if (!planned.has(resource)) this.#entries.delete(key);
    this.#held = new Set(held.map(({ resource, node }) => keyOf(resource, node)));
  }

  /** Call for every committed result. */
  onResult(node: NodeName, result: OperationResult, nowMs: MonotonicMs): void {
    const { operation } = result;
    const { resource, agent, parameters } = operation;
    if (operation.task !== "start") return;
    if (!isDiskRequest(result)) return void this.#entries.delete(keyOf(resource, node));
    const last = this.#entryOf(node, operation);
    const misses = grantedDisk(operation) === undefined ? 0 : (last?.misses ?? 0) + 1;
    const pauseMs = last === undefined ? PAUSE.minMs : Math.min(2 * last.pauseMs, PAUSE.maxMs);
    const request = { resource, agent, parameters, disk: result.disk, misses };
    this.#entries.set(keyOf(resource, node), {
      ...request,
      pauseMs,
      pausedUntilMs: nowMs + pauseMs,
    });
  }

  /** A cleanup asks for a new reading at once. The next `tick` makes it due. */
  endPauses(nowMs: MonotonicMs): void {
    for (const entry of this.#entries.values()) entry.pausedUntilMs &&= nowMs;
  }

  /** Returns the resource of a held start whose pause has just ended, or null. */
  tick(nowMs: MonotonicMs): ResourceId | null {
    let due: ResourceId | null = null;
    for (const [key, entry] of this.#entries) {
      if (entry.pausedUntilMs === null || nowMs < entry.pausedUntilMs) continue;
      entry.pausedUntilMs = null;
      if (this.#held.has(key)) due = entry.resource;
    }
    return due;
  }

  #entryOf(node: NodeName, start: Definition & Pick<Entry, "resource">): Entry | undefined {
    const entry = this.#entries.get(keyOf(start.resource, node));
    return entry !== undefined && isSameDefinition(entry, start) ? entry : undefined;
  }
}

function keyOf(resource: ResourceId, node: NodeName): string {
  return `${resource} ${node}`;
}
