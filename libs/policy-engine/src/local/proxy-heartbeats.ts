/**
 * Sends proxy heartbeats for this node while its membership process is down or hangs, so that
 * restarting that process does not get the node fenced (decision "Failure detection"). Proxy
 * heartbeats start well within the dead time, and stop when a membership process reports again.
 * Peers accept proxy heartbeats only for a limited time, so an unnecessary proxy heartbeat does no
 * harm.
 */
import {
  type Log,
  type MonotonicMs,
  type SessionId,
  Ticker,
  type Timers,
  WakeTimer,
} from "@quorate/core";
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
  /** Returns the age of the signal that membership has written since the last call, or null. */
  readonly pollLiveness: () => number | null;
  /** Called when the membership service fails in idle mode, which it then cannot end itself. */
  readonly onDownWhileIdle?: () => void;
}

/**
 * In idle mode, the check follows the limit for a hang by this many heartbeat intervals, as a
 * periodic check does on average. The margin matters: a membership service whose predecessor in the
 * ring has failed sleeps for two intervals.
 */
const IDLE_MARGIN_INTERVALS = 0.5;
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
  /** Replaces the ticker in idle mode. */
  readonly #deadline: WakeTimer;
  #isEnabled: boolean;
  #sequence = 0;
  #lastReport: MembershipReport | null = null;
  /**
   * True if the membership report stream has closed, and no membership process has reported since.
   */
  #isDown = false;
  /** When the membership service last sent a liveness signal, or null if it has sent none. */
  #aliveAtMs: MonotonicMs | null = null;
  #sentSinceAlive = 0;

  /** Starts the timer that sends the proxy heartbeats. */
  constructor(config: ProxyConfig, ports: ProxyPorts) {
    this.#config = config;
    this.#ports = ports;
    this.#ticker = new Ticker(ports.timers, () => this.tick());
    this.#deadline = new WakeTimer(ports.timers, () => this.tick());
    this.#isEnabled = config.natsLink;
    this.#planCheck(null);
  }

  onReport(report: MembershipReport): void {
    this.#lastReport = report;
    if (report.isIdle !== true) this.#planCheck(null);
    if (this.#aliveAtMs !== null) this.onLivenessSignal();
    this.#sentSinceAlive = 0;
    this.#isDown = false;
  }

  onLivenessSignal(ageMs: number = 0): void {
    const { timers, log } = this.#ports;
    if (!this.#isDown && this.#sentSinceAlive >= LOGGED_HEARTBEATS_MIN)
      log.warn(
        { silentMs: Math.round(this.#silentMs) },
        "the membership service was unresponsive; sent proxy heartbeats for it",
      );
    this.#sentSinceAlive = 0;
    this.#aliveAtMs = Math.max(timers.nowMs() - ageMs, this.#aliveAtMs ?? -Infinity);
  }

  onStreamClosed(): void {
    this.#isDown = true;
    this.#aliveAtMs = null;
    if (this.#config.natsLink) this.tick();
    else if (this.#lastReport?.isIdle === true) this.#ports.onDownWhileIdle?.();
  }

  tick(): void {
    const { clusterId, session } = this.#config;
    const ageMs = this.#ports.pollLiveness();
    if (ageMs !== null) this.onLivenessSignal(ageMs);
    const report = this.#lastReport;
    if (report === null) return;
    const limitMs = this.#silentMsMax(report);
    if (!this.#isDown && this.#silentMs < limitMs) {
      const fromMs = report.isIdle === true ? this.#aliveAtMs : null;
      return this.#planCheck(fromMs === null ? null : fromMs + limitMs);
    }
    if (report.isIdle === true) this.#ports.onDownWhileIdle?.();
    this.#planCheck(null);
    this.#sequence += 1;
    this.#sentSinceAlive += 1;
    const progress = { policyEngineAgeMs: 0, executorAgeMs: null };
    const sender = { session, sequence: this.#sequence, progress };
    this.#ports.send(daemonDownBeat({ clusterId, report, link: NATS_LINK, ...sender }));
  }

  stop(): void {
    this.#isEnabled = false;
    this.#ticker.stop();
    this.#deadline.stop();
  }

  /** Checks once at `deadlineMs`, or at every heartbeat interval if that is null. */
  #planCheck(deadlineMs: MonotonicMs | null): void {
    if (!this.#isEnabled) return;
    this.#deadline.set(deadlineMs);
    if (deadlineMs !== null) this.#ticker.stop();
    else if (!this.#ticker.isRunning) this.#ticker.start(this.#config.beatIntervalMs);
  }

  #silentMsMax({ isIdle }: MembershipReport): number {
    const { deadTimeMs, beatIntervalMs } = this.#config;
    const marginMs = isIdle === true ? IDLE_MARGIN_INTERVALS * beatIntervalMs : 0;
    return HANG_FRACTION * deadTimeMs + marginMs;
  }

  get #silentMs(): number {
    return this.#aliveAtMs === null ? 0 : this.#ports.timers.nowMs() - this.#aliveAtMs;
  }
}
