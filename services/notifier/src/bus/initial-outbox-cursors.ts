/**
 * Determines each recipient's starting position in the outbox when this notifier becomes active.
 */
import { setTimeout as pause } from "node:timers/promises";
import { type KeptCursor, type Position, type Route, startPosition } from "@quorate/notifier";
import type { OutboxClient } from "../cluster/outbox-client.ts";

interface StartPositionsOptions {
  readonly routes: readonly Pick<Route, "name" | "sink" | "alias">[];
  readonly outbox: Pick<OutboxClient, "cursors" | "commit">;
  /**
   * Starting positions that this notifier has already assigned, by recipient. The positions may not
   * be committed to the Raft log yet.
   */
  readonly positions: Map<string, Position>;
  /**
   * Starting positions for newly added recipients. Such a position overrides any old cursor stored
   * under the recipient's name.
   */
  readonly starts?: ReadonlyMap<string, Position>;
  /** Aborted when the notifier shuts down. */
  readonly end: AbortSignal;
}

const RETRY_MS = 1_000;

/**
 * Returns an outbox cursor for every recipient in `routes`. Stored cursors that belong to no such
 * recipient, for example those of sinks with several recipients, are returned unchanged.
 */
export async function startPositions({
  routes,
  outbox,
  positions,
  starts = new Map(),
  end,
}: StartPositionsOptions): Promise<readonly KeptCursor[]> {
  const kept = await outbox.cursors();
  const isKept = (name: string): boolean => kept.some(({ recipient }) => recipient === name);
  for (const [name, position] of starts) {
    positions.set(name, position);
    void keep(name, position);
  }
  for (const route of routes.filter(({ name }) => !isKept(name) && !positions.has(name))) {
    const position = startPosition(route, kept);
    positions.set(route.name, position);
    void keep(route.name, position);
  }
  const positionFor = (route: StartPositionsOptions["routes"][number]): Position =>
    starts.get(route.name) ??
    (isKept(route.name) ? null : positions.get(route.name)) ??
    startPosition(route, kept);
  const isNew = (name: string): boolean => starts.has(name) || !isKept(name);
  const own = new Set(routes.map(({ name }) => name));
  return [
    ...kept.filter(({ recipient }) => !own.has(recipient)),
    ...routes.map((route) => ({
      recipient: route.name,
      position: positionFor(route),
      ...(isNew(route.name) && { isNew: true as const }),
    })),
  ];

  /**
   * Commits a recipient's starting position to the Raft log. Without this commit, a recipient that
   * has accepted no event yet would lose its pending events at the next change of DC.
   */
  async function keep(recipient: string, position: Position): Promise<void> {
    while (!end.aborted) {
      try {
        await outbox.commit(recipient, position);
        return;
      } catch {
        // without quorum, delivery continues but commits fail
        await pause(RETRY_MS, undefined, { signal: end }).catch(() => {});
      }
    }
  }
}
