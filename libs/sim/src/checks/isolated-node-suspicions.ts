/**
 * Invariant 10: an isolated node's suspicions do not count. A node that lost all peers at once in a
 * total outage withdraws all its suspicions when the first peer is reachable again.
 */
import type { Beat } from "@quorate/membership";
import type { Network } from "../world/network.ts";
import { Violation } from "./violation.ts";

/** Suspicions that begin within this time have one cause. */
const TOGETHER_MS = 100;
/** The node must have suspected no peer for this long, to be sure that it reached them all. */
const QUIET_MS = 1_500;

/** Observes the heartbeats that one membership process sends. */
export class IsolatedAccuser {
  readonly #network: Network;
  #quietSinceMs: number | null = null;
  /**
   * Since when this node has been suspecting peers. Null if it suspects none, or if no quiet period
   * came before.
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
