/** Where each recipient goes on in the outbox when this notifier becomes the active one. */
import { setTimeout as pause } from "node:timers/promises";
import { type KeptCursor, type Position, type Route, firstPlace } from "@quorate/notifier";
import type { OutboxClient } from "../cluster/outbox-client.ts";

interface FirstPlacesOptions {
  readonly routes: readonly Pick<Route, "name" | "sink" | "alias">[];
  readonly outbox: Pick<OutboxClient, "cursors" | "commit">;
  /** What this notifier has given out, by recipient: it may be stored later. */
  readonly places: Map<string, Position>;
  /** Where recipients begin that have just come, also if they were there long ago. */
  readonly starts?: ReadonlyMap<string, Position>;
  /** This notifier ends. */
  readonly end: AbortSignal;
}

const RETRY_MS = 1_000;

/** Also of the sinks that have several recipients: what is kept of those is passed on. */
export async function firstPlaces({
  routes,
  outbox,
  places,
  starts = new Map(),
  end,
}: FirstPlacesOptions): Promise<readonly KeptCursor[]> {
  const kept = await outbox.cursors();
  const isKept = (name: string): boolean => kept.some(({ recipient }) => recipient === name);
  for (const [name, position] of starts) {
    places.set(name, position);
    void keep(name, position);
  }
  for (const route of routes.filter(({ name }) => !isKept(name) && !places.has(name))) {
    const position = firstPlace(route, kept);
    places.set(route.name, position);
    void keep(route.name, position);
  }
  const placeOf = (route: FirstPlacesOptions["routes"][number]): Position =>
    starts.get(route.name) ??
    (isKept(route.name) ? null : places.get(route.name)) ??
    firstPlace(route, kept);
  const own = new Set(routes.map(({ name }) => name));
  return [
    ...kept.filter(({ recipient }) => !own.has(recipient)),
    ...routes.map((route) => ({ recipient: route.name, position: placeOf(route) })),
  ];

  /**
   * Or one that takes nothing at first would lose, with the next change of the DC, what it has not
   * got.
   */
  async function keep(recipient: string, position: Position): Promise<void> {
    while (!end.aborted) {
      try {
        return void (await outbox.commit(recipient, position));
      } catch {
        await pause(RETRY_MS, undefined, { signal: end }).catch(() => {}); // without a quorum mails are sent, and nothing is kept
      }
    }
  }
}
