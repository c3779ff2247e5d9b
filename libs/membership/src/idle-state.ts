/** Whether this node is in idle mode, or ready for it. Source: docs/adr/0033-idle-mode.md. */
import type { MonotonicMs } from "@quorate/core";
import { ALARM_INTERVALS, IdleRing, allowsIdleMode } from "./idle-ring.ts";
import type { Peer } from "./peer.ts";
import type { Beat, MembershipConfig, MembershipReport } from "./types.ts";

export type PeerView = Pick<MembershipReport, "connectedQuorum" | "peers">;

export class IdleState {
  readonly #config: MembershipConfig;
  #ring: IdleRing | null = null;
  #view: PeerView | null = null;
  #busyAtMs: MonotonicMs;
  #alarmUntilMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #expectsAllFromMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(config: MembershipConfig, nowMs: MonotonicMs) {
    this.#config = config;
    this.#busyAtMs = nowMs;
  }

  /** Null outside idle mode. */
  get ring(): IdleRing | null {
    return this.#ring;
  }

  /** The state of the peers when idle mode began. Null outside idle mode. */
  get view(): PeerView | null {
    return this.#view;
  }

  /** See `Membership.expectsAllFromMs`. */
  get expectsAllFromMs(): MonotonicMs {
    return this.#expectsAllFromMs;
  }

  /** Returns the mark for this node's heartbeats. */
  mode(nowMs: MonotonicMs): Beat["mode"] {
    if (this.#ring !== null) return "idle";
    if (nowMs < this.#alarmUntilMs) return "alarm";
    return nowMs - this.#busyAtMs > this.#config.deadTimeMs ? "ready" : undefined;
  }

  /** Keeps this node from becoming ready for one dead time. */
  markBusy(nowMs: MonotonicMs): void {
    this.#busyAtMs = nowMs;
  }

  areAllReady(peers: Iterable<Peer>, nowMs: MonotonicMs): boolean {
    return this.mode(nowMs) === "ready" && [...peers].every(({ latest }) => allowsIdleMode(latest));
  }

  enter(peers: readonly Peer[], view: PeerView, nowMs: MonotonicMs): IdleRing {
    this.#ring = new IdleRing(this.#config, peers, nowMs);
    this.#view = view;
    this.#expectsAllFromMs = Number.POSITIVE_INFINITY;
    return this.#ring;
  }

  /**
   * After an alarm, silence counts from the interruption of the ring, so detection takes no longer
   * than outside idle mode.
   */
  leave(nowMs: MonotonicMs, { isAlarm }: { readonly isAlarm: boolean }): void {
    const { beatIntervalMs, deadTimeMs } = this.#config;
    this.#ring = null;
    this.#view = null;
    if (isAlarm) this.#alarmUntilMs = nowMs + deadTimeMs;
    this.#expectsAllFromMs = nowMs - (isAlarm ? ALARM_INTERVALS : 1) * beatIntervalMs;
  }
}
