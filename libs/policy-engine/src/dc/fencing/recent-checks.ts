/**
 * Limits how often the DC asks a device about a node, because cloud APIs have rate limits. It
 * outlasts the terms of leadership, which a flapping network can make short.
 */
import type { MonotonicMs } from "@quorate/core";

const CHECKS_PER_MINUTE_MAX = 12;
const MINUTE_MS = 60_000;

export class RecentChecks {
  readonly #timesMs = new Map<string, readonly MonotonicMs[]>();

  allows(key: string, nowMs: MonotonicMs): boolean {
    return this.#recent(key, nowMs).length < CHECKS_PER_MINUTE_MAX;
  }

  note(key: string, nowMs: MonotonicMs): void {
    this.#timesMs.set(key, [...this.#recent(key, nowMs), nowMs]);
  }

  #recent(key: string, nowMs: MonotonicMs): readonly MonotonicMs[] {
    return (this.#timesMs.get(key) ?? []).filter((atMs) => nowMs - atMs <= MINUTE_MS);
  }
}
