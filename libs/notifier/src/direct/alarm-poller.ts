/**
 * Polls the local policy-engine for direct alarms, and raises one itself if the policy-engine is
 * dead, hung or in a crash loop. Source: ADR 0035.
 */
import {
  type AlarmStatus,
  CANNOT_COMMIT,
  type DirectAlarm,
  type MonotonicMs,
  type NodeName,
  STABLE_UPTIME_MS,
  type Timers,
} from "@quorate/core";

export interface AlarmPollerPorts {
  readonly timers: Timers;
  /** Asks the policy-engine. Answers once, within 3 s, with null if the call failed. */
  readonly poll: (uptimeMs: number, onAnswer: (status: AlarmStatus | null) => void) => void;
  /** True while a hand-over of a recipient may be due, which needs a poll. */
  readonly isUrgent?: () => boolean;
  /** Called with every answer, before `onAlarms`. */
  readonly onStatus: (status: AlarmStatus) => void;
  /** Called after every poll with the alarms that are due, or with null if all is well. */
  readonly onAlarms: (alarms: readonly DirectAlarm[] | null) => void;
}

const POLL_MS = 3_000;
const OUTAGE_POLL_MS = 500;
/** Covers a restart of the policy-engine. */
const DOWN_MS_MIN = 15_000;
/** Covers the first start of the policy-engine after a boot. */
const BOOT_MS = 60_000;
/** A longer gap between two answers means that this process was paused. It is not counted. */
const GAP_MS_MAX = 4_000;

export class AlarmPoller {
  readonly #node: NodeName;
  readonly #ports: AlarmPollerPorts;
  readonly #startedAtMs: MonotonicMs;
  #answeredAtMs: MonotonicMs;
  /** How long no stable policy-engine has answered, or null if the last answer came from one. */
  #downMs: number | null = null;
  #downMsMax = BOOT_MS;
  #cancel = (): void => {};
  #isStopped = false;

  constructor(node: NodeName, ports: AlarmPollerPorts) {
    this.#node = node;
    this.#ports = ports;
    this.#startedAtMs = ports.timers.nowMs();
    this.#answeredAtMs = this.#startedAtMs;
  }

  start(): void {
    const { timers, poll } = this.#ports;
    poll(Math.round(timers.nowMs() - this.#startedAtMs), (status) => {
      if (this.#isStopped) return;
      const alarms = this.#take(status);
      if (status !== null) this.#ports.onStatus(status);
      this.#ports.onAlarms(alarms);
      const isCalm = alarms === null && this.#ports.isUrgent?.() !== true;
      this.#cancel = timers.after(isCalm ? POLL_MS : OUTAGE_POLL_MS, () => this.start());
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  #take(status: AlarmStatus | null): readonly DirectAlarm[] | null {
    const nowMs = this.#ports.timers.nowMs();
    const elapsedMs = Math.min(nowMs - this.#answeredAtMs, GAP_MS_MAX);
    this.#answeredAtMs = nowMs;
    if (status !== null && status.uptimeMs >= STABLE_UPTIME_MS) {
      this.#downMs = null;
      this.#downMsMax = Math.max(status.toleranceMs, DOWN_MS_MIN) + STABLE_UPTIME_MS;
      return status.canCommit ? null : status.alarms;
    }
    this.#downMs = this.#downMs === null ? 0 : this.#downMs + elapsedMs;
    const down = this.#downMs >= this.#downMsMax ? [engineAlarm(this.#node)] : [];
    return [...down, ...(status?.alarms ?? [])];
  }
}

function engineAlarm(node: NodeName): DirectAlarm {
  return {
    type: "cluster.problem",
    severity: "critical",
    node,
    resource: null,
    message: `The policy-engine of ${node} does not answer, or keeps restarting`,
    data: { problem: CANNOT_COMMIT, cause: "policy-engine" },
    remedy:
      `On ${node}, look for the cause with \`journalctl -u quorate-policy-engine\`, and check ` +
      "the data disk. Then run `systemctl restart quorate-policy-engine`",
  };
}
