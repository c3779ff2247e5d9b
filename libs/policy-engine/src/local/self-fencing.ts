/**
 * `no-quorum-policy=suicide` (or `fence`): a node without quorum ends itself. It stops what runs
 * there, as with `stop`; when a stop fails, or not everything has stopped in time, the machine is
 * rebooted. Nobody counts on that: the others fence the node before they start anything of it.
 *
 * Only what began in this life of the machine can still run in it, so one that was rebooted is not
 * rebooted again before the cluster has it back.
 */
import { type Cib, clusterValue } from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";

const POLICIES: ReadonlySet<string> = new Set(["suicide", "fence"]);
/** Longer than most stops take. */
const STOP_MS = 20_000;
/** A reboot that did not come to pass is asked for again. */
const REPEAT_MS = 10_000;

export interface IsolatedNode {
  readonly cib: Cib;
  /** The document tells of this life of the machine. */
  readonly isThisBoot: boolean;
  /** All that is to stop has stopped. */
  readonly isDone: boolean;
  readonly nowMs: MonotonicMs;
}

export class SelfFencing {
  #sinceMs: MonotonicMs | null = null;
  #failure: string | null = null;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /** There is quorum. */
  end(): void {
    this.#sinceMs = null;
    this.#failure = null;
    this.#askedAtMs = Number.NEGATIVE_INFINITY;
  }

  /** A stop or demote of this node came to nothing. */
  failed(what: string): void {
    this.#failure ??= what;
  }

  /**
   * Why the machine must be rebooted now; null: it need not be. Called at every tick without
   * quorum.
   */
  reason({ cib, isThisBoot, isDone, nowMs }: IsolatedNode): string | null {
    const policy = clusterValue(cib, "no-quorum-policy");
    if (isDone || !isThisBoot || !POLICIES.has(policy) || !isFencingEnabled(cib.root)) {
      this.#sinceMs = null;
      this.#failure = null;
      return null;
    }
    this.#sinceMs ??= nowMs;
    const late =
      nowMs - this.#sinceMs >= STOP_MS ? `not all has stopped within ${STOP_MS} ms` : null;
    const why = this.#failure ?? late;
    if (why === null || nowMs - this.#askedAtMs < REPEAT_MS) return null;
    this.#askedAtMs = nowMs;
    return `no quorum (no-quorum-policy=${policy}), and ${why}`;
  }
}
