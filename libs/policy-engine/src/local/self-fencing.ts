/**
 * Implements `no-quorum-policy=suicide` (or `fence`). The node first stops its resources, as with
 * `stop`, and reboots if a stop fails or takes too long. The other nodes do not rely on this
 * reboot: they fence the node before recovering its resources.
 *
 * Resources from an earlier boot cannot still be running, so a rebooted node does not reboot again
 * before it has rejoined.
 */
import { type Cib, clusterValue } from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";

const POLICIES: ReadonlySet<string> = new Set(["suicide", "fence"]);
/**
 * The time allowed for stopping all resources before the node reboots. Most stops take much less.
 */
const STOP_MS = 20_000;
/** The reboot request repeats at this interval if the machine is still running. */
const REPEAT_MS = 10_000;

export interface IsolatedNode {
  readonly cib: Cib;
  /** True if the CIB describes the machine's current boot. */
  readonly isThisBoot: boolean;
  /** True once all required stops have succeeded. */
  readonly isDone: boolean;
  readonly nowMs: MonotonicMs;
}

export class SelfFencing {
  #sinceMs: MonotonicMs | null = null;
  #failure: string | null = null;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /** Call when quorum returns. */
  end(): void {
    this.#sinceMs = null;
    this.#failure = null;
    this.#askedAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Records a failed stop or demote on this node. */
  failed(what: string): void {
    this.#failure ??= what;
  }

  /** Returns the reason to reboot now, or null. Call at every tick without quorum. */
  reason({ cib, isThisBoot, isDone, nowMs }: IsolatedNode): string | null {
    const policy = clusterValue(cib, "no-quorum-policy");
    if (isDone || !isThisBoot || !POLICIES.has(policy) || !isFencingEnabled(cib.root)) {
      this.#sinceMs = null;
      this.#failure = null;
      return null;
    }
    this.#sinceMs ??= nowMs;
    const late =
      nowMs - this.#sinceMs >= STOP_MS ? `some resources did not stop within ${STOP_MS} ms` : null;
    const why = this.#failure ?? late;
    if (why === null || nowMs - this.#askedAtMs < REPEAT_MS) return null;
    this.#askedAtMs = nowMs;
    return `no quorum (no-quorum-policy=${policy}), and ${why}`;
  }
}
