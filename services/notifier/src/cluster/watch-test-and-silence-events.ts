/**
 * Watches the outbox for events that the active notifier itself acts on: requests for test
 * notifications, and changes to the list of silences.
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

export interface ControlEventWatchOptions {
  readonly outbox: Pick<OutboxClient, "follow">;
  readonly clock: Clock;
  /** Called for each test request. A user is waiting for the result. */
  readonly onTest: (test: ClusterEvent) => void;
  readonly onSilences: () => void;
}

/** Time allowed after `start` for reading the events that were already in the outbox. */
const PAST_READ_MS = 5_000;
/**
 * When reading events that were already in the outbox, test notification requests older than this
 * are skipped, because their requester has stopped waiting.
 */
const TEST_AGE_MS_MAX = 60_000;

export class ControlEventWatch {
  readonly #parts: ControlEventWatchOptions;
  #stream: { close(): void } | null = null;

  constructor(parts: ControlEventWatchOptions) {
    this.#parts = parts;
  }

  /**
   * Starts watching the outbox after the most advanced recipient cursor, because the previous
   * active notifier has handled the earlier events.
   */
  start(cursors: readonly KeptCursor[]): void {
    this.stop();
    const { outbox, clock } = this.#parts;
    const positions = cursors.map(({ position }) => position).toSorted(comparePositions);
    let position: Position = positions.at(-1) ?? BEGINNING;
    const readAtMs = clock.nowMs() + PAST_READ_MS;
    const isOver = (atMs: WallMs): boolean =>
      clock.nowMs() < readAtMs && clock.wallMs() - atMs > TEST_AGE_MS_MAX;
    this.#stream = outbox.follow(
      () => position,
      (event) => {
        position = positionOf(event);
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
