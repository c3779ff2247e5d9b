/**
 * Maintains the outbox cursors that belong to no current recipient. A sink with several recipients
 * (such as mail addresses) has its own cursor, which follows the slowest of those recipients. The
 * cursor of a removed recipient follows the fastest remaining recipient. The cursors of the
 * recipients that another node delivers to are left alone.
 */
import type { MonotonicMs } from "@quorate/core";
import { type CommitEffect, Cursor } from "./cursor.ts";
import type { Share } from "./delivery-share.ts";
import type { KeptCursor } from "./start-position.ts";
import { BEGINNING, type Position, comparePositions } from "./outbox-position.ts";
import type { Recipient } from "./recipient.ts";
import type { Route } from "./routing.ts";

interface DerivedCursor {
  readonly cursor: Cursor;
  readonly target: () => Position;
}

/**
 * Delay before a removed recipient's cursor starts to advance. The delay is needed because a
 * configuration change reaches the nodes one by one. The cursor must advance eventually, or old
 * events would stay in the log, and the recipient would get them all if it were added again.
 */
const REMOVED_AFTER_MS = 600_000;

export class DerivedCursors {
  /** The cursors of sinks that have several recipients, keyed by sink name. */
  readonly #sinks = new Map<string, DerivedCursor>();
  readonly #removed = new Map<string, DerivedCursor>();

  constructor(options: {
    readonly routes: readonly Route[];
    readonly recipients: ReadonlyMap<string, Recipient>;
    readonly cursors: readonly KeptCursor[];
    readonly share: Share;
    readonly intervalMs: number;
    readonly nowMs: MonotonicMs;
  }) {
    const { routes, recipients, cursors, share, intervalMs, nowMs } = options;
    const recipientsOf = (isMeant: (route: Route) => boolean): readonly Recipient[] =>
      routes.filter(isMeant).flatMap(({ name }) => recipients.get(name) ?? []);
    for (const name of new Set(routes.flatMap(({ sink }) => sink ?? []))) {
      const members = recipientsOf(({ sink }) => sink === name);
      if (members.length === 0) continue;
      const kept = cursors.find(({ recipient }) => recipient === name);
      const position = kept?.position ?? BEGINNING;
      const cursor = new Cursor({ name, position, intervalMs });
      this.#sinks.set(name, { cursor, target: () => positionsOf(members)[0] ?? BEGINNING });
    }
    for (const { recipient: name, position } of cursors) {
      if (routes.some((route) => route.name === name || route.sink === name)) continue;
      const isHeir = ({ alias }: Route): boolean => alias === name;
      // A node that has only taken over a sink may lack a sink that the default node has
      if (!share.isDefault && !routes.some(isHeir)) continue;
      const others = routes.some(isHeir) ? recipientsOf(isHeir) : [...recipients.values()];
      const times = { intervalMs: REMOVED_AFTER_MS, fromMs: nowMs + REMOVED_AFTER_MS };
      const cursor = new Cursor({ name, position, ...times });
      this.#removed.set(name, { cursor, target: () => positionsOf(others).at(-1) ?? BEGINNING });
    }
  }

  committed(name: string, position: Position, { ok, nowMs }: { ok: boolean; nowMs: number }): void {
    const follower = this.#sinks.get(name) ?? this.#removed.get(name);
    follower?.cursor.committed(position, ok, nowMs);
  }

  /**
   * From now on, commits each new position of a sink's cursor at once. Used at shutdown and
   * handover.
   */
  hurry(): void {
    for (const { cursor } of this.#sinks.values()) cursor.hurry();
  }

  advance(nowMs: MonotonicMs): readonly CommitEffect[] {
    return this.#all().flatMap(({ cursor, target }) => cursor.advance(target(), nowMs));
  }

  wakesMs(): readonly (MonotonicMs | null)[] {
    return this.#all().map(({ cursor, target }) => cursor.wakeMs(target()));
  }

  #all(): readonly DerivedCursor[] {
    return [...this.#sinks.values(), ...this.#removed.values()];
  }
}

/** Returns the recipients' positions, oldest first. */
function positionsOf(recipients: readonly Recipient[]): readonly Position[] {
  return recipients.map(({ done }) => done).toSorted(comparePositions);
}
