/**
 * Tells the engine when its executor has sent every result of a `repeatResults`. An executor of
 * release 0.7.0 or older does not announce that, so its answer and a short pause count instead.
 */
import type { Timers } from "@quorate/core";

/** Lets the results, which are sent before the answer, pass through their stream. */
const DELIVERY_MS = 500;

export class RepeatEnds {
  readonly #timers: Pick<Timers, "after">;
  readonly #onEnd: () => void;
  /** Identifies the open stream of results, or is null while it is closed. */
  #stream: { announcesEnds: boolean } | null = null;

  constructor(timers: Pick<Timers, "after">, onEnd: () => void) {
    this.#timers = timers;
    this.#onEnd = onEnd;
  }

  onStreamState(state: "open" | "closed"): void {
    this.#stream = state === "open" ? { announcesEnds: false } : null;
  }

  onAnnouncement(): void {
    if (this.#stream !== null) this.#stream.announcesEnds = true;
    this.#onEnd();
  }

  /** Sends the request. Its results are complete only if one stream was open throughout. */
  async request(send: () => Promise<unknown>): Promise<void> {
    const stream = this.#stream;
    await send();
    if (stream === null || stream.announcesEnds) return;
    this.#timers.after(DELIVERY_MS, () => {
      if (this.#stream === stream && !stream.announcesEnds) this.#onEnd();
    });
  }
}
