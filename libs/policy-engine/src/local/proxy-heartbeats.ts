/**
 * Sends proxy heartbeats for this node while its membership process is down or hangs, so that
 * restarting that process does not get the node fenced (decision D3). Proxy heartbeats start well
 * within the dead time, and stop when a membership process reports again. Peers accept proxy
 * heartbeats only for a limited time, so an unnecessary proxy heartbeat does no harm.
 */
import type { Log, MonotonicMs, SessionId, Timers } from "@quorate/core";
import { type Beat, type MembershipReport, daemonDownBeat } from "@quorate/membership";

export interface ProxyConfig {
  readonly clusterId: string;
  /** Identifies this process. */
  readonly session: SessionId;
  readonly beatIntervalMs: number;
  readonly deadTimeMs: number;
  /** True if the cluster has a NATS heartbeat link. Proxy heartbeats travel only on that link. */
  readonly natsLink: boolean;
}

export interface ProxyPorts {
  readonly timers: Timers;
  readonly log: Log;
  /** Sends to all peers. */
  readonly send: (heartbeat: Beat) => void;
  /** True if a membership thread in this process has shown liveness since the last call. */
  readonly pollLiveness: () => boolean;
}

const NATS_LINK = "nats";
/**
 * The membership service counts as hung after this fraction of the dead time without a liveness
 * signal.
 */
const HANG_FRACTION = 1 / 3;
/**
 * Proxy heartbeats are logged only after this many in a row, because a shorter series may only mean
 * that this process was busy.
 */
const LOGGED_HEARTBEATS_MIN = 5;

export class ProxyHeartbeats {
  readonly #config: ProxyConfig;
  readonly #ports: ProxyPorts;
  readonly #cancelTimer: () => void;
  #sequence = 0;
  #lastReport: MembershipReport | null = null;
  /**
   * True if the membership report stream has closed, and no membership process has reported since.
   */
  #isDown = false;
  /**
   * When the membership service last sent a liveness signal, or null if it has sent none. Version
   * 0.1.0 never sends such signals.
   */
  #aliveAtMs: MonotonicMs | null = null;
  #sentSinceAlive = 0;

  /** Starts the timer that sends the proxy heartbeats. */
  constructor(config: ProxyConfig, ports: ProxyPorts) {
    this.#config = config;
    this.#ports = ports;
    this.#cancelTimer = config.natsLink
      ? ports.timers.every(config.beatIntervalMs, () => this.tick())
      : () => {};
  }

  onReport(report: MembershipReport): void {
    this.#lastReport = report;
    if (this.#aliveAtMs !== null) this.onLivenessSignal();
    this.#sentSinceAlive = 0;
    this.#isDown = false;
  }

  onLivenessSignal(): void {
    const { timers, log } = this.#ports;
    if (!this.#isDown && this.#sentSinceAlive >= LOGGED_HEARTBEATS_MIN)
      log.warn(
        { silentMs: Math.round(this.#silentMs) },
        "the membership service was unresponsive; sent proxy heartbeats for it",
      );
    this.#sentSinceAlive = 0;
    this.#aliveAtMs = timers.nowMs();
  }

  onStreamClosed(): void {
    this.#isDown = true;
    this.#aliveAtMs = null;
    if (this.#config.natsLink) this.tick();
  }

  tick(): void {
    const { clusterId, session, deadTimeMs } = this.#config;
    if (this.#ports.pollLiveness()) this.onLivenessSignal();
    const report = this.#lastReport;
    if (report === null || (!this.#isDown && this.#silentMs < HANG_FRACTION * deadTimeMs)) return;
    this.#sequence += 1;
    this.#sentSinceAlive += 1;
    const progress = { policyEngineAgeMs: 0, executorAgeMs: null };
    const sender = { session, sequence: this.#sequence, progress };
    this.#ports.send(daemonDownBeat({ clusterId, report, link: NATS_LINK, ...sender }));
  }

  stop(): void {
    this.#cancelTimer();
  }

  get #silentMs(): number {
    return this.#aliveAtMs === null ? 0 : this.#ports.timers.nowMs() - this.#aliveAtMs;
  }
}
