/**
 * Tracks whether this notifier is active. Only one notifier delivers committed events: that on the
 * DC's node, or its substitute.
 */
import {
  type Log,
  type MonotonicMs,
  type NodeName,
  type Timers,
  isQuorateError,
  reasonOf,
} from "@quorate/core";

export interface ActivePorts {
  readonly timers: Timers;
  readonly log: Log;
  /** Queries which node delivers: the DC or its substitute, or null if no DC is known. */
  readonly dc: (onAnswer: (failure: unknown, dc: NodeName | null) => void) => void;
  /** Queries whether a node is online. Answers false if the query fails. */
  readonly isOnline: (node: NodeName, onAnswer: (isOnline: boolean) => void) => void;
  /** Starts or stops delivery. A failed change is retried at the next poll. */
  readonly onChange: (isActive: boolean, onDone: (failure: unknown) => void) => void;
  /** True while `onElection` is called for every new DC, so that a standby need not poll often. */
  readonly reportsElections?: () => boolean;
}

const POLL_MS = 1_000;
const STANDBY_POLL_MS = 30_000;
/** Time allowed for the previous DC's notifier to commit its in-flight deliveries. */
const HAND_OVER_MS = 500;
/**
 * Delivery stops if the policy-engine is unresponsive this long. Another notifier will take over.
 */
const SILENCE_MS = 5_000;

export class ActiveWatch {
  readonly #node: NodeName;
  readonly #ports: ActivePorts;
  #isActive = false;
  #lastReplyAtMs: MonotonicMs;
  #isClosed = false;
  #isAsking = false;
  /** True if the last answer named another node as the DC. */
  #isStandby = false;
  /** True if an election was reported after the last query was sent. */
  #hasMissedElection = false;
  #cancelNext = (): void => {};
  /** The last known DC. */
  #previousDc: NodeName | null = null;

  constructor(node: NodeName, ports: ActivePorts) {
    this.#node = node;
    this.#ports = ports;
    this.#lastReplyAtMs = ports.timers.nowMs();
  }

  /**
   * Queries which node is the DC now, and then every second. Call this method when the DC may have
   * changed.
   */
  check(): void {
    if (this.#isAsking || this.#isClosed) return;
    this.#cancelNext();
    this.#isAsking = true;
    this.#isStandby = false;
    this.#hasMissedElection = false;
    const { timers, log, dc } = this.#ports;
    dc((failure, found) => {
      if (failure === null) {
        this.#lastReplyAtMs = timers.nowMs();
        return this.#take(found);
      }
      log.debug({ reason: reasonOf(failure) }, "the policy-engine is not responding");
      // This node cannot be the DC if its policy-engine is not running.
      const isGone = isQuorateError(failure) && failure.code === "QUORATE_DISCONNECTED";
      const isSilent = timers.nowMs() - this.#lastReplyAtMs > SILENCE_MS;
      if (isGone || isSilent) return this.#set(false, "the policy-engine is not responding");
      this.#scheduleNextPoll();
    });
  }

  /** Call when a DC was elected, or when reports of elections may have been lost. */
  onElection(): void {
    this.#hasMissedElection = true;
    this.check();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelNext();
  }

  #take(dc: NodeName | null): void {
    const previousDc = this.#previousDc;
    this.#isStandby = dc !== null && dc !== this.#node;
    this.#previousDc = dc ?? previousDc;
    const set = (): void =>
      this.#set(dc === this.#node, dc === null ? "no DC is known" : `${dc} delivers`);
    if (dc !== this.#node || previousDc === null || previousDc === this.#node) return set();
    const { isOnline, timers } = this.#ports;
    isOnline(previousDc, (online) => (online ? void timers.after(HAND_OVER_MS, set) : set()));
  }

  #set(isActive: boolean, reason: string): void {
    if (isActive === this.#isActive || this.#isClosed) return this.#scheduleNextPoll();
    const { log, onChange } = this.#ports;
    onChange(isActive, (failure) => {
      if (failure === null) {
        this.#isActive = isActive;
        log.info({ active: isActive, reason }, isActive ? "delivering" : "not delivering");
      } else log.debug({ reason: reasonOf(failure) }, "could not start or stop delivery; retrying");
      this.#scheduleNextPoll();
    });
  }

  #scheduleNextPoll(): void {
    this.#isAsking = false;
    if (this.#isClosed) return;
    const isCurrent = !this.#hasMissedElection && this.#ports.reportsElections?.() === true;
    const waitMs = isCurrent && this.#isStandby && !this.#isActive ? STANDBY_POLL_MS : POLL_MS;
    this.#cancelNext = this.#ports.timers.after(waitMs, () => this.check());
  }
}
