/**
 * What the notifier itself wants to know of the outbox while it delivers, besides what it passes
 * on.
 */
import type { ClusterEvent, WallMs } from "@quorate/core";
import {
  BEGINNING,
  type KeptCursor,
  type Position,
  comparePositions,
  positionOf,
} from "@quorate/notifier";
import type { Clock } from "@quorate/runtime";
import type { OutboxClient } from "./outbox-client.ts";

export interface NewsWatchParts {
  readonly outbox: Pick<OutboxClient, "follow">;
  readonly clock: Clock;
  /** Somebody waits for what comes of a test. */
  readonly onTest: (test: ClusterEvent) => void;
  readonly onSilences: () => void;
}

/** By then what happened before has been read. */
const PAST_READ_MS = 5_000;
/** Nobody waits for the outcome of an older test. */
const TEST_AGE_MS_MAX = 60_000;

export class NewsWatch {
  readonly #parts: NewsWatchParts;
  #stream: { close(): void } | null = null;

  constructor(parts: NewsWatchParts) {
    this.#parts = parts;
  }

  /** `cursors`: what is before the furthest of them was seen by another notifier. */
  start(cursors: readonly KeptCursor[]): void {
    this.stop();
    const { outbox, clock } = this.#parts;
    const places = cursors.map(({ position }) => position).toSorted(comparePositions);
    let place: Position = places.at(-1) ?? BEGINNING;
    const readAtMs = clock.nowMs() + PAST_READ_MS;
    const isOver = (atMs: WallMs): boolean =>
      clock.nowMs() < readAtMs && clock.wallMs() - atMs > TEST_AGE_MS_MAX;
    this.#stream = outbox.follow(
      () => place,
      (event) => {
        place = positionOf(event);
        const { type, atMs } = event;
        if (type === "notifier.test" && !isOver(atMs)) this.#parts.onTest(event);
        if (type === "notifier.silences-changed") this.#parts.onSilences();
      },
    );
  }

  stop(): void {
    this.#stream?.close();
    this.#stream = null;
  }
}
