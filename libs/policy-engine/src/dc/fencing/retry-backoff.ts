/**
 * Exponential backoff per node. If several gateways can be tried, the pause doubles only after each
 * gateway has been tried once.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";

const FIRST_MS = 500;

interface FailureStreak {
  readonly count: number;
  readonly notBeforeMs: MonotonicMs;
}

export class RetryBackoff {
  readonly #longestMs: number;
  readonly #streaks = new Map<NodeName, FailureStreak>();

  constructor(longestMs: number) {
    this.#longestMs = longestMs;
  }

  /** Returns the number of consecutive failures. */
  count(node: NodeName): number {
    return this.#streaks.get(node)?.count ?? 0;
  }

  isOver(node: NodeName, nowMs: MonotonicMs): boolean {
    return (this.#streaks.get(node)?.notBeforeMs ?? 0) <= nowMs;
  }

  failed(node: NodeName, nowMs: MonotonicMs, turns: number = 1): void {
    const count = this.count(node) + 1;
    const rounds = Math.floor((count - 1) / Math.max(1, turns));
    const pauseMs = Math.min(FIRST_MS * 2 ** rounds, this.#longestMs);
    this.#streaks.set(node, { count, notBeforeMs: nowMs + pauseMs });
  }

  succeeded(node: NodeName): void {
    this.#streaks.delete(node);
  }
}
