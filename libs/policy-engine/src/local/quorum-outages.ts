/**
 * Raises an event for each period without quorum. The event is raised after quorum returns, because
 * a node without quorum cannot write to the log.
 */
import type { MonotonicMs, NodeName, SessionId, Time } from "@quorate/core";
import { type Command, type Replica, ownAlarm } from "@quorate/replica";
import { secondsText } from "../liveness/format-seconds.ts";

type Alarm = Extract<Command, { readonly kind: "alarm" }>;

/**
 * Periods without quorum that are shorter than this are not reported, because a node that resumes
 * from a pause always lacks quorum for one round trip.
 */
const OUTAGE_MS_MIN = 100;
const UNREPORTED_MAX = 8;
/**
 * The pause before an event is submitted again. The message bus may stay down for a while after the
 * heartbeats are back.
 */
const RETRY_MS = 11_000;
const ATTEMPTS_MAX = 6;

interface Unreported {
  readonly alarm: Alarm;
  attempts: number;
  dueAtMs: MonotonicMs;
}

export class QuorumOutages {
  readonly #self: { readonly node: NodeName; readonly session: SessionId };
  #hadQuorum = false;
  #sinceMs: MonotonicMs | null = null;
  #policy: string | null = null;
  #unreported: Unreported[] = [];
  #count = 0;

  constructor(self: { readonly node: NodeName; readonly session: SessionId }) {
    this.#self = self;
  }

  onQuorum(hasQuorum: boolean, time: Time): void {
    if (!hasQuorum) {
      if (this.#hadQuorum) this.#sinceMs ??= time.nowMs;
      return;
    }
    const durationMs = time.nowMs - (this.#sinceMs ?? time.nowMs);
    if (durationMs >= OUTAGE_MS_MIN) {
      const outage = { alarm: this.#alarm(durationMs, time), attempts: 0, dueAtMs: time.nowMs };
      this.#unreported = [...this.#unreported, outage].slice(-UNREPORTED_MAX);
    }
    this.#hadQuorum = true;
    this.#sinceMs = null;
    this.#policy = null;
  }

  /** Records that this node has stopped waiting for quorum and has applied `no-quorum-policy`. */
  onPolicyApplied(policy: string): void {
    this.#policy = policy;
  }

  /** Returns the events to submit now. Call only while a leader is known. */
  due({ requests }: Pick<Replica, "requests">, nowMs: MonotonicMs): readonly Alarm[] {
    if (this.#unreported.length === 0) return [];
    this.#unreported = this.#unreported.filter(
      ({ alarm, attempts }) => !requests.has(alarm.requestId) && attempts < ATTEMPTS_MAX,
    );
    const due = this.#unreported.filter(({ dueAtMs }) => dueAtMs <= nowMs);
    for (const outage of due) {
      outage.attempts += 1;
      outage.dueAtMs = nowMs + RETRY_MS;
    }
    return due.map(({ alarm }) => alarm);
  }

  #alarm(durationMs: number, { wallMs: atMs }: Time): Alarm {
    const { node, session } = this.#self;
    const policy = this.#policy;
    this.#count += 1;
    const outcome =
      policy === null
        ? "It waited, and left its resources running"
        : `It applied no-quorum-policy=${policy}`;
    const facts = { durationMs: String(Math.round(durationMs)), policy: policy ?? "" };
    return {
      kind: "alarm",
      atMs,
      requestId: `quorum/${session}/${this.#count}`,
      ...ownAlarm("quorum.restored", facts),
      severity: policy === null ? "info" : "warning",
      node,
      resource: null,
      message: `${node} had no quorum for ${secondsText(durationMs)}. ${outcome}`,
    };
  }
}
