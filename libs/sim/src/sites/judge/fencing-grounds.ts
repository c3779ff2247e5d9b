/** Knows why each node may be switched off. A node without such a ground is healthy. */

/** A fencing may follow its ground by this much, even if the node has rebooted meanwhile. */
const FENCED_WITHIN_MS = 10_000;
/** At most one node is fenced for a crash loop in this time. */
const CRASH_LOOP_PERIOD_MS = 3_600_000;

/** The state of the resources on a node that is about to be switched off. */
export interface Load {
  readonly hasFailedService: boolean;
  readonly hasUnmanagedService: boolean;
}

export class FencingGrounds {
  readonly #now: () => number;
  readonly #allowedUntilMs = new Map<string, number>();
  readonly #loopsUntilMs = new Map<string, number>();
  /** The call on each node that has failed because the cluster ordered it under a user. */
  readonly #provoked = new Map<string, string>();
  /** The last failure on each node that must block its resource, and fence nothing. */
  readonly #falseGrounds = new Map<string, string>();
  #loopFencedAtMs = -Infinity;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Allows the fencing of the node's current boot. */
  allow(node: string): void {
    this.#allowedUntilMs.set(node, Infinity);
  }

  /** For a ground that can pass. Call this for as long as it lasts. */
  allowForNow(node: string): void {
    if (this.#allowedUntilMs.get(node) !== Infinity)
      this.#allowedUntilMs.set(node, this.#now() + FENCED_WITHIN_MS);
  }

  onCrashLoop(node: string): void {
    this.#loopsUntilMs.set(node, this.#now() + FENCED_WITHIN_MS);
  }

  onProvokedFailure(node: string, call: string): void {
    this.#provoked.set(node, call);
  }

  onFalseGround(node: string, failure: string): void {
    this.#falseGrounds.set(node, failure);
  }

  onPowerLoss(node: string): void {
    this.#falseGrounds.delete(node);
    this.#provoked.delete(node);
    this.#allowedUntilMs.set(node, this.#now() + FENCED_WITHIN_MS);
  }

  /** Returns the objection that holds whatever else is wrong with the node, or null. */
  provocation(node: string): string | null {
    const call = this.#provoked.get(node);
    return call === undefined ? null : `${node} is fenced because our order made the ${call} fail`;
  }

  /** Returns the objection to the fencing, or null. */
  onSwitchOff(node: string, { hasFailedService, hasUnmanagedService }: Load): string | null {
    const nowMs = this.#now();
    if (nowMs <= (this.#allowedUntilMs.get(node) ?? 0)) return null;
    const after = this.#falseGrounds.has(node) ? `, after ${this.#falseGrounds.get(node)}` : "";
    if (nowMs > (this.#loopsUntilMs.get(node) ?? 0))
      return `a healthy node is switched off: ${node}${after}`;
    if (hasFailedService) return null;
    const what = `${node} is fenced for a crash loop`;
    if (hasUnmanagedService) return `${what}, although it runs an unmanaged service`;
    if (nowMs - this.#loopFencedAtMs < CRASH_LOOP_PERIOD_MS)
      return `${what}, the second in an hour`;
    this.#loopFencedAtMs = nowMs;
    return null;
  }
}
