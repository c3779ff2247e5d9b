/**
 * Finds bursts of similar events, such as the failovers of a lost node's 800 targets, and decides
 * when people get them as a list.
 *
 * A list is not in the log. Its events stay in the recipient's queue, and ahead of its cursor,
 * until the list is delivered. A notifier of any version that takes over therefore sends them
 * again.
 */
import { type ClusterEvent, EVENT_CATALOGUE, type MonotonicMs, type WallMs } from "@quorate/core";

/** The first events of a burst are sent at once, each in its own message. */
const SINGLE_MAX = 3;
/** A burst ends when no event of its kind occurs for this long. */
const BURST_GAP_MS = 30_000;
/** How long a list gathers events, at least. A critical event waits no longer. */
const GATHER_MS = 5_000;
/** The minimum time between two lists, unless the first is full or the second critical. */
const LIST_INTERVAL_MS = 30_000;

export class EventBursts {
  /** By type and severity, so the catalogue bounds its size. */
  readonly #bursts = new Map<string, { readonly count: number; readonly lastAtMs: WallMs }>();
  #dueAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  /** Counts an event. Returns when its list is due, or null if it gets a message of its own. */
  add(event: ClusterEvent, nowMs: MonotonicMs): MonotonicMs | null {
    if (!isListable(event)) return null;
    const kind = `${event.type} ${event.severity}`;
    const burst = this.#bursts.get(kind);
    const continues = burst !== undefined && Math.abs(event.atMs - burst.lastAtMs) < BURST_GAP_MS;
    const count = continues ? burst.count + 1 : 1;
    this.#bursts.set(kind, { count, lastAtMs: event.atMs });
    if (count <= SINGLE_MAX) return null;
    if (nowMs >= this.#dueAtMs)
      this.#dueAtMs = Math.max(nowMs + GATHER_MS, this.#dueAtMs + LIST_INTERVAL_MS);
    if (event.severity === "critical") this.#dueAtMs = Math.min(this.#dueAtMs, nowMs + GATHER_MS);
    return this.#dueAtMs;
  }
}

/** Events about nodes are few, and each needs attention. So do a site's own alarms. */
function isListable({ type, resource }: ClusterEvent): boolean {
  if (!Object.hasOwn(EVENT_CATALOGUE, type)) return false;
  return type.startsWith("transition.") || (resource !== null && !type.startsWith("fencing."));
}
