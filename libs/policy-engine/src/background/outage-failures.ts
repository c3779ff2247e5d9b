/**
 * Clears the failures of this node's addresses when their network returns: they say nothing about
 * the node. A result may be committed later than the return, so the watch continues for a while.
 */
import type { Cib } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId } from "@quorate/core";
import { nodeState, transientAttributes } from "@quorate/replica";
import type { FloatingAddress } from "../resource-state/floating-addresses.ts";
import type { TaskContext } from "./task-context.ts";

/** After the next monitor has begun, its result is committed within this time with quorum. */
const RESULT_MS = 20_000;
/** One for the monitor and one for a start. A failure beyond those has another cause. */
const CLEANUPS_MAX = 2;

interface Watched {
  leftMs: number;
  cleanups: number;
  isCleaning: boolean;
}

export class OutageFailures {
  readonly #context: TaskContext;
  readonly #watched = new Map<ResourceId, Watched>();
  #tickedMs: MonotonicMs = 0;
  #seen: Cib | null = null;

  constructor(context: TaskContext) {
    this.#context = context;
  }

  onReturn(addresses: readonly FloatingAddress[]): void {
    for (const { id, monitorIntervalMs } of addresses)
      this.#watched.set(id, {
        leftMs: monitorIntervalMs + RESULT_MS,
        cleanups: 0,
        isCleaning: false,
      });
    this.#tickedMs = this.#context.timers.nowMs();
    this.#seen = null;
  }

  /** The previous process may have seen a return that it could not report. */
  onRestartInOutage(addresses: readonly FloatingAddress[]): void {
    const { node, engine } = this.#context;
    const older = failedOn(engine.replica.cib, node);
    this.onReturn(addresses.filter(({ id }) => !older.has(id)));
  }

  tick(hasQuorum: boolean): void {
    if (this.#watched.size === 0) return;
    const { node, engine, timers } = this.#context;
    const { cib } = engine.replica;
    const elapsedMs = timers.nowMs() - this.#tickedMs;
    this.#tickedMs += elapsedMs;
    if (!hasQuorum) return;
    const failed = this.#seen === cib ? new Set() : failedOn(cib, node);
    this.#seen = cib;
    for (const [resource, watched] of this.#watched) {
      watched.leftMs -= elapsedMs;
      if (watched.isCleaning) continue;
      if (watched.leftMs < 0 || watched.cleanups === CLEANUPS_MAX) this.#watched.delete(resource);
      else if (failed.has(resource)) this.#cleanUp(resource, watched);
    }
  }

  #cleanUp(resource: ResourceId, watched: Watched): void {
    const { node, timers, submit, log } = this.#context;
    const by = "the return of its network";
    watched.isCleaning = true;
    submit({ kind: "cleanup", atMs: timers.wallMs(), resource, node, by }, (error) => {
      watched.isCleaning = false;
      this.#seen = null;
      if (error === null) watched.cleanups += 1;
      else
        log.warn({ resource, why: error.message }, "cannot clear the failures of an address yet");
    });
  }
}

/** A failed stop leaves the address in doubt, which only a fencing or a person may resolve. */
function failedOn(cib: Cib, node: NodeName): ReadonlySet<ResourceId> {
  const state = nodeState(cib, node);
  const names = state === null ? [] : [...transientAttributes(state).keys()];
  const failedIn = (task: string): Set<ResourceId> => {
    const pattern = new RegExp(`^fail-count-(.+)#${task}_\\d+$`);
    return new Set(names.flatMap((name) => pattern.exec(name)?.[1] ?? []));
  };
  return failedIn("(?:start|monitor)").difference(failedIn("stop"));
}
