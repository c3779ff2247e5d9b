/**
 * The unstarted actions whose predecessors have all succeeded. Each executor has its own
 * queues, so that the backlog of a busy node is never searched.
 */
import type { NodeName } from "@quorate/core";
import type { Action } from "./graph.ts";

export class ReadyActions {
  /** Each queue is in id order. The key null has the actions that need no executor. */
  readonly #queues = new Map<NodeName | null, Record<"once" | "monitors", Action[]>>();

  all(): readonly Action[] {
    return [...this.#queues.values()].flatMap(({ once, monitors }) => [...once, ...monitors]);
  }

  add(action: Action): void {
    const queue = this.#queueOf(action);
    queue.splice(positionIn(queue, action), 0, action);
  }

  remove(action: Action): void {
    const queue = this.#queueOf(action);
    const at = positionIn(queue, action);
    if (queue[at] === action) queue.splice(at, 1);
  }

  /**
   * Removes and returns the action with the lowest id that passes both tests, or null. A recurring
   * monitor serves no client, so it yields to a quick action. Slow ones would leave its resource
   * unwatched for too long.
   */
  take(
    hasRoom: (executor: NodeName | null) => boolean,
    mayStart: (action: Action) => boolean,
    isQuick: (action: Action) => boolean = () => false,
  ): Action | null {
    let first: Action | null = null;
    for (const [executor, { once, monitors }] of this.#queues) {
      if (!hasRoom(executor)) continue;
      const other = once.find(mayStart);
      const monitor = other !== undefined && isQuick(other) ? undefined : monitors.find(mayStart);
      for (const next of [other, monitor])
        if (next !== undefined && (first === null || next.id < first.id)) first = next;
    }
    if (first !== null) this.remove(first);
    return first;
  }

  #queueOf(action: Action): Action[] {
    const executor = executorOf(action);
    if (!this.#queues.has(executor)) this.#queues.set(executor, { once: [], monitors: [] });
    const { once, monitors } = this.#queues.get(executor)!;
    return action.intervalMs > 0 && action.task !== "cancel" ? monitors : once;
  }
}

/**
 * Returns the node whose executor runs the action, or null if the action is not a resource action.
 */
export function executorOf({ kind, router, node }: Action): NodeName | null {
  return kind === "rsc" ? (router ?? node) : null;
}

/** Returns the number of actions in the queue that have a lower id. */
function positionIn(queue: readonly Action[], { id }: Action): number {
  let [low, high] = [0, queue.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (queue[middle]!.id < id) low = middle + 1;
    else high = middle;
  }
  return low;
}
