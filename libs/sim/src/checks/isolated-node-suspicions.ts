/**
 * Invariant 10: a node that was cut off from all peers must not get those peers declared lost. If a
 * node lost all peers at once in a total network outage, the node withdraws all its suspicions as
 * soon as the first peer is reachable again.
 */
import type { Beat } from "@quorate/membership";
import type { Network } from "../world/network.ts";
import { Violation } from "./violation.ts";

/** Suspicions that begin within this time of each other are assumed to have the same cause. */
const TOGETHER_MS = 100;
/** A node that has suspected no peer for this long is assumed to have reached all its peers. */
const QUIET_MS = 1_500;

/** Observes the heartbeats that one membership process sends. */
export class IsolatedAccuser {
  readonly #network: Network;
  #quietSinceMs: number | null = null;
  /**
   * When this node began to suspect peers. Null if the node suspects no peer, or if it had already
   * suspected a peer in the preceding `QUIET_MS`.
   */
  #accusingSinceMs: number | null = null;
  #isIsolated = false;

  constructor(network: Network) {
    this.#network = network;
  }

  sent({ from, hears, suspects }: Beat, nowMs: number): void {
    if (suspects.length === 0) {
      this.#quietSinceMs ??= nowMs;
      this.#accusingSinceMs = null;
      this.#isIsolated = false;
      return;
    }
    const wasQuiet = this.#quietSinceMs !== null && nowMs - this.#quietSinceMs >= QUIET_MS;
    if (wasQuiet) this.#accusingSinceMs = nowMs;
    this.#quietSinceMs = null;
    if (this.#network.outageMs === 0 || !this.#network.isCalm) {
      this.#isIsolated = false;
    } else if (hears.length === 0) {
      const sinceMs = this.#accusingSinceMs;
      this.#isIsolated ||= sinceMs !== null && nowMs - sinceMs <= TOGETHER_MS;
    } else if (this.#isIsolated) {
      throw new Violation(
        `invariant 10: ${from} was isolated in a total outage, but accuses ${suspects.join(" ")}`,
      );
    }
  }
}
