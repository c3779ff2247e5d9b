/**
 * Who is heard and is no voter here. Nothing rests on them but that no second cluster is founded
 * beside theirs.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";

/** Beats come ten times a second, and a report at least every second. */
const PRESENT_MS = 3_000;
const STRANGERS_MAX = 64;

export class Strangers {
  readonly #heardAtMs = new Map<NodeName, MonotonicMs>();

  /** True when the node was not there before. */
  hear(node: NodeName, nowMs: MonotonicMs): boolean {
    this.#forgetGone(nowMs);
    const isNew = !this.#heardAtMs.has(node);
    if (isNew && this.#heardAtMs.size >= STRANGERS_MAX) return false;
    this.#heardAtMs.set(node, nowMs);
    return isNew;
  }

  /** Sorted. */
  present(nowMs: MonotonicMs): readonly NodeName[] {
    this.#forgetGone(nowMs);
    return [...this.#heardAtMs.keys()].sort();
  }

  #forgetGone(nowMs: MonotonicMs): void {
    for (const [node, heardAtMs] of this.#heardAtMs) {
      if (nowMs - heardAtMs > PRESENT_MS) this.#heardAtMs.delete(node);
    }
  }
}
