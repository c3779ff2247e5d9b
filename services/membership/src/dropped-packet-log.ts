/** Counts dropped packets and logs them at most once per second. */
import type { MonotonicMs } from "@quorate/core";
import type { LinkName } from "@quorate/membership";
import type { Logger } from "@quorate/runtime";

/**
 * Why a packet was dropped. For `size`, `signature` and `malformed`, see packet.ts. `cluster` and
 * `link` mean that the packet was validly signed, but meant for another cluster or link.
 */
export type DropReason = "size" | "signature" | "malformed" | "cluster" | "link";

const LOG_INTERVAL_MS = 1_000;

export class DropLog {
  readonly #log: Logger;
  readonly #counts = new Map<string, number>();
  #loggedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #total = 0;
  #fresh = 0;

  constructor(log: Logger) {
    this.#log = log;
  }

  count(link: LinkName, reason: DropReason): void {
    const name = `${link} ${reason}`;
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    this.#total += 1;
    this.#fresh += 1;
  }

  /**
   * Logs the dropped packets if a log line is due. Call at every tick. The logged `total` and
   * `counts` are cumulative since the process started.
   */
  flush(nowMs: MonotonicMs): void {
    if (this.#fresh === 0 || nowMs - this.#loggedAtMs < LOG_INTERVAL_MS) return;
    this.#loggedAtMs = nowMs;
    this.#log.warn(
      { fresh: this.#fresh, total: this.#total, counts: Object.fromEntries(this.#counts) },
      "packets dropped",
    );
    this.#fresh = 0;
  }
}
