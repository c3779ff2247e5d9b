/**
 * The DC's side of self-fencing. A node with a trusted watchdog counts as off once enough time has
 * passed since its fence intent was committed. Source: docs/adr/0024-watchdog.md.
 */
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import { type WatchdogWait, configuredWait, watchdogWait } from "@quorate/cib";
import { type FenceAction, type FenceLevel, WATCHDOG_DEVICE } from "@quorate/fencing-gateway";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";

export interface FenceTarget {
  readonly target: NodeName;
  /** The target's boot that this fencing must end. */
  readonly bootId: BootId | null;
}

export interface WatchdogOutcome {
  readonly outcome: "succeeded" | "failed" | "unknown";
  readonly device: string;
  readonly detail: string;
}

/**
 * If the node sent a heartbeat within this time before the end of the countdown, the watchdog has
 * failed to reset the node.
 */
const RECENT_HEARTBEAT_MS = 800;

/**
 * Appends the watchdog to the plan as the last fencing level, if the target's watchdog can be
 * relied on.
 */
export function withWatchdog(
  plan: readonly FenceLevel[],
  replica: Replica,
  about: FenceTarget & { readonly action: FenceAction; readonly distrusted: ReadonlySet<string> },
): readonly FenceLevel[] {
  const { action, distrusted } = about;
  const isUsable = action !== "on" && !distrusted.has(WATCHDOG_DEVICE.id);
  const counts = isUsable && waitFor(replica, about).ok;
  return counts ? [...plan, [[WATCHDOG_DEVICE]]] : plan;
}

/**
 * Returns a message suffix that says why the watchdog cannot fence the node. The suffix is empty if
 * the watchdog can fence the node, or if watchdog fencing is disabled.
 */
export function watchdogGap(replica: Replica, fenceTarget: FenceTarget): string {
  const wait = waitFor(replica, fenceTarget);
  return configuredWait(replica.cib.root) === 0 || wait.ok ? "" : `; ${wait.why}`;
}

/**
 * Returns why elapsed time proves nothing about a node that `quorate recover` cut off, or null for
 * any other node. Such a node never sees this cluster's fence intent, and may get its leases from
 * the previous cluster. A recovered store may still hold the node's notice.
 */
export function recoveryGap({ nodes }: Pick<Replica, "nodes">, node: NodeName): string | null {
  if (nodes.get(node)?.isCutOff !== true) return null;
  return (
    `${node} was cut off by \`quorate recover\` and may still run in the previous cluster, so ` +
    "neither its watchdog nor SBD can fence it. Power it off, then run " +
    `\`quorate fence confirm ${node}\``
  );
}

function waitFor(replica: Replica, { target: node, bootId }: FenceTarget): WatchdogWait {
  const why = recoveryGap(replica, node);
  return why === null ? watchdogWait(replica.cib.root, { node, bootId }) : { ok: false, why };
}

export function isWatchdog(level: FenceLevel | undefined): boolean {
  return level?.[0]?.[0] === WATCHDOG_DEVICE;
}

/**
 * Counts down until the watchdog must have reset the node. The duration comes from the replicated
 * state at the moment when the fence intent is applied. That state is conclusive, because the node
 * can disarm its watchdog only if a log entry before the fence intent withdrew its promise to
 * reset.
 */
export class WatchdogCountdown {
  readonly #fenceTarget: FenceTarget;
  readonly #wait: WatchdogWait;
  #appliedAtMs: MonotonicMs | null = null;
  #sinceMs: MonotonicMs | null = null;

  /** `wait` replaces the wait for a watchdog that fences its node without a device. */
  constructor(replica: Replica, fenceTarget: FenceTarget, wait?: WatchdogWait) {
    this.#fenceTarget = fenceTarget;
    this.#wait = wait ?? waitFor(replica, fenceTarget);
  }

  /**
   * Starts the countdown one engine step after the fence intent was applied. Each step reads the
   * clock before it handles messages, so only the time of a later step is certain to be after the
   * commit.
   */
  tick(nowMs: MonotonicMs): void {
    this.#appliedAtMs ??= nowMs;
    if (nowMs > this.#appliedAtMs) this.#sinceMs ??= nowMs;
  }

  /** Returns null while the countdown is running. */
  outcome(nowMs: MonotonicMs, heartbeats: LastHeartbeats): WatchdogOutcome | null {
    const device = WATCHDOG_DEVICE.id;
    if (!this.#wait.ok) return { outcome: "failed", device, detail: this.#wait.why };
    const { waitMs } = this.#wait;
    if (this.#sinceMs === null || nowMs - this.#sinceMs < waitMs) return null;
    const { target } = this.#fenceTarget;
    if (heartbeats.isRecent(this.#fenceTarget, nowMs)) {
      const detail = `${target} still sends heartbeats: its watchdog did not reset it within ${waitMs} ms`;
      return { outcome: "unknown", device, detail };
    }
    // Reports can be a second apart, so only the next one shows whether the heartbeats have ended
    if (heartbeats.wasRecentAtLastReport(this.#fenceTarget)) return null;
    const detail = `waited ${waitMs} ms for the watchdog of ${target} to reset it`;
    return { outcome: "succeeded", device, detail };
  }
}

/** Tracks when the last heartbeat from each node's current boot arrived, on any link. */
export class LastHeartbeats {
  readonly #boots = new Map<NodeName, { readonly bootId: BootId; readonly atMs: MonotonicMs }>();
  #reportedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #peers: readonly PeerReport[] = [];

  onReport({ peers }: MembershipReport, nowMs: MonotonicMs): void {
    this.#peers = peers;
    this.#reportedAtMs = nowMs;
    for (const { node, bootId, links } of peers) {
      const silentMs = Math.min(...links.map((link) => link.silentMs ?? Number.POSITIVE_INFINITY));
      const known = this.#boots.get(node);
      const atMs = nowMs - silentMs;
      const isNewer = known?.bootId !== bootId || known.atMs < atMs;
      if (bootId !== null && Number.isFinite(atMs) && isNewer)
        this.#boots.set(node, { bootId, atMs });
    }
  }

  wasRecentAtLastReport(fenceTarget: FenceTarget): boolean {
    return this.isRecent(fenceTarget, this.#reportedAtMs);
  }

  isRecent(fenceTarget: FenceTarget, nowMs: MonotonicMs): boolean {
    return nowMs - this.lastAtMs(fenceTarget) < RECENT_HEARTBEAT_MS;
  }

  /** Negative infinity unless this boot is the last one that was heard. */
  lastAtMs({ target, bootId }: FenceTarget): MonotonicMs {
    const boot = this.#boots.get(target);
    return boot?.bootId === bootId ? boot.atMs : Number.NEGATIVE_INFINITY;
  }

  lastReportOf(node: NodeName): PeerReport | undefined {
    return this.#peers.find((peer) => peer.node === node);
  }
}
