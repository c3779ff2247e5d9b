/**
 * The DC's side of self-fencing: a node whose watchdog is counted on is off when it was sentenced
 * long enough ago. Source: docs/adr/0024-watchdog.md.
 */
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import { configuredWait, watchdogWait } from "@quorate/cib";
import { type FenceAction, type FenceLevel, WATCHDOG_DEVICE } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";

export interface FenceTarget {
  readonly target: NodeName;
  /** The life that is to end. */
  readonly bootId: BootId | null;
}

export interface WatchdogOutcome {
  readonly outcome: "succeeded" | "failed" | "unknown";
  readonly device: string;
  readonly detail: string;
}

/** A node that was reset has been silent for longer than this when its time is over. */
const RECENT_HEARTBEAT_MS = 800;

/** The plan with the watchdog as the last way, where it is counted on. */
export function withWatchdog(
  plan: readonly FenceLevel[],
  replica: Replica,
  about: FenceTarget & { readonly action: FenceAction; readonly distrusted: ReadonlySet<string> },
): readonly FenceLevel[] {
  const { target: node, bootId, action, distrusted } = about;
  const isUsable = action !== "on" && !distrusted.has(WATCHDOG_DEVICE.id);
  const counts = isUsable && watchdogWait(replica.cib.root, { node, bootId }).ok;
  return counts ? [...plan, [[WATCHDOG_DEVICE]]] : plan;
}

/** Why the watchdog does not help where no device does; "" where nobody counts on watchdogs. */
export function watchdogGap(replica: Replica, { target: node, bootId }: FenceTarget): string {
  const { root } = replica.cib;
  const wait = watchdogWait(root, { node, bootId });
  return configuredWait(root) === 0 || wait.ok ? "" : `; ${wait.why}`;
}

export function isWatchdog(level: FenceLevel | undefined): boolean {
  return level?.[0]?.[0] === WATCHDOG_DEVICE;
}

/**
 * Made when the sentence is applied, by the state of that moment: the node can withdraw its notice,
 * and disarm its watchdog, only by an entry before the sentence.
 */
export class WatchdogCountdown {
  readonly #fenceTarget: FenceTarget;
  readonly #wait: ReturnType<typeof watchdogWait>;
  #appliedAtMs: MonotonicMs | null = null;
  #sinceMs: MonotonicMs | null = null;

  constructor(replica: Replica, fenceTarget: FenceTarget) {
    const { target: node, bootId } = fenceTarget;
    this.#fenceTarget = fenceTarget;
    this.#wait = watchdogWait(replica.cib.root, { node, bootId });
  }

  /**
   * The time of a step is read before its messages are: the first time that certainly lies after
   * the sentence is that of a later step.
   */
  tick(nowMs: MonotonicMs): void {
    this.#appliedAtMs ??= nowMs;
    if (nowMs > this.#appliedAtMs) this.#sinceMs ??= nowMs;
  }

  /** Null: it is not over yet. */
  outcome(nowMs: MonotonicMs, heartbeats: LastHeartbeats): WatchdogOutcome | null {
    const device = WATCHDOG_DEVICE.id;
    if (!this.#wait.ok) return { outcome: "failed", device, detail: this.#wait.why };
    const { waitMs } = this.#wait;
    if (this.#sinceMs === null || nowMs - this.#sinceMs < waitMs) return null;
    const { target } = this.#fenceTarget;
    if (heartbeats.isRecent(this.#fenceTarget, nowMs)) {
      const detail = `${target} is still heard: its watchdog did not reset it within ${waitMs} ms`;
      return { outcome: "unknown", device, detail };
    }
    const detail = `${waitMs} ms have passed, within which the watchdog of ${target} resets it`;
    return { outcome: "succeeded", device, detail };
  }
}

/** When each life was heard last, by any link of this node. */
export class LastHeartbeats {
  readonly #boots = new Map<NodeName, { readonly bootId: BootId; readonly atMs: MonotonicMs }>();

  onReport({ peers }: MembershipReport, nowMs: MonotonicMs): void {
    for (const { node, bootId, links } of peers) {
      const silentMs = Math.min(...links.map((link) => link.silentMs ?? Number.POSITIVE_INFINITY));
      const known = this.#boots.get(node);
      const atMs = nowMs - silentMs;
      const isNewer = known?.bootId !== bootId || known.atMs < atMs;
      if (bootId !== null && Number.isFinite(atMs) && isNewer)
        this.#boots.set(node, { bootId, atMs });
    }
  }

  isRecent({ target, bootId }: FenceTarget, nowMs: MonotonicMs): boolean {
    const boot = this.#boots.get(target);
    return boot !== undefined && boot.bootId === bootId && nowMs - boot.atMs < RECENT_HEARTBEAT_MS;
  }
}
