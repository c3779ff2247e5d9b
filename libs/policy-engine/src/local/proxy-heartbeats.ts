/**
 * Sends proxy heartbeats for this node while its membership process is down or hangs, so that
 * restarting that process does not get the node fenced (decision "Failure detection"). Proxy
 * heartbeats start well within the dead time, and stop when a membership process reports again.
 * Peers accept proxy heartbeats only for a limited time, so an unnecessary proxy heartbeat does no
 * harm.
 */
import { type Log, type MonotonicMs, type SessionId, Ticker, type Timers } from "@quorate/core";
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
  /** Called when the membership service fails in idle mode, which it then cannot end itself. */
  readonly onDownWhileIdle?: () => void;
}

/** In idle mode, the membership service is checked once per this many heartbeat intervals. */
const IDLE_INTERVALS = 2.5;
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
  readonly #ticker: Ticker;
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
  /** False if liveness signals arrive as messages, which wake this process anyway. */
  #isPolled = false;

  /** Starts the timer that sends the proxy heartbeats. */
  constructor(config: ProxyConfig, ports: ProxyPorts) {
    this.#config = config;
    this.#ports = ports;
    this.#ticker = new Ticker(ports.timers, () => this.tick());
    if (config.natsLink) this.#ticker.start(config.beatIntervalMs);
  }

  onReport(report: MembershipReport): void {
    this.#lastReport = report;
    const intervals = report.isIdle === true && this.#isPolled ? IDLE_INTERVALS : 1;
    this.#ticker.setPeriod(Math.round(intervals * this.#config.beatIntervalMs));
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
    else if (this.#lastReport?.isIdle === true) this.#ports.onDownWhileIdle?.();
  }

  tick(): void {
    const { clusterId, session, deadTimeMs } = this.#config;
    if (this.#ports.pollLiveness()) {
      this.#isPolled = true;
      this.onLivenessSignal();
    }
    const report = this.#lastReport;
    if (report === null || (!this.#isDown && this.#silentMs < HANG_FRACTION * deadTimeMs)) return;
    if (report.isIdle === true) this.#ports.onDownWhileIdle?.();
    this.#ticker.setPeriod(this.#config.beatIntervalMs);
    this.#sequence += 1;
    this.#sentSinceAlive += 1;
    const progress = { policyEngineAgeMs: 0, executorAgeMs: null };
    const sender = { session, sequence: this.#sequence, progress };
    this.#ports.send(daemonDownBeat({ clusterId, report, link: NATS_LINK, ...sender }));
  }

  stop(): void {
    this.#ticker.stop();
  }

  get #silentMs(): number {
    return this.#aliveAtMs === null ? 0 : this.#ports.timers.nowMs() - this.#aliveAtMs;
  }
}
