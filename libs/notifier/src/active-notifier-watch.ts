/**
 * Tracks which recipients this notifier delivers committed events to. The notifier on the DC's
 * node, or its substitute, has all of them except those that were handed over to another node.
 */
import {
  type Log,
  type MonotonicMs,
  type NodeName,
  type Timers,
  isQuorateError,
  reasonOf,
} from "@quorate/core";
import { type Share, shareOf } from "./delivery-share.ts";

export interface ActivePorts {
  readonly timers: Timers;
  readonly log: Log;
  /** Queries which node delivers: the DC or its substitute, or null if no DC is known. */
  readonly dc: (onAnswer: (failure: unknown, dc: NodeName | null) => void) => void;
  /** Queries whether a node is online. Answers false if the query fails. */
  readonly isOnline: (node: NodeName, onAnswer: (isOnline: boolean) => void) => void;
  /** Returns the node that delivers to each sink that was handed over. */
  readonly deliverers: () => Readonly<Record<string, NodeName>>;
  /** Starts, changes or, with null, stops delivery. A failed change is retried at the next poll. */
  readonly onChange: (share: Share | null, onDone: (failure: unknown) => void) => void;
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
  #share: Share | null = null;
  #lastReplyAtMs: MonotonicMs;
  #isClosed = false;
  #isAsking = false;
  /** True if the last answer named another node as the DC, and no change is left to retry. */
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
      if (isGone || isSilent) return this.#set(null, "the policy-engine is not responding");
      this.#scheduleNextPoll();
    });
  }

  /** Call after an election or a hand-over, or when reports of elections may have been lost. */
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
    if (dc === null) return this.#set(null, "no DC is known");
    const set = (): void => {
      const roles = { isDefault: dc === this.#node, deliverers: this.#ports.deliverers() };
      this.#set(shareOf(this.#node, roles), `${dc} delivers`);
    };
    if (dc !== this.#node || previousDc === null || previousDc === this.#node) return set();
    const { isOnline, timers } = this.#ports;
    isOnline(previousDc, (online) => (online ? void timers.after(HAND_OVER_MS, set) : set()));
  }

  #set(share: Share | null, reason: string): void {
    const isSame = JSON.stringify(share) === JSON.stringify(this.#share);
    if (isSame || this.#isClosed) return this.#scheduleNextPoll();
    const { log, onChange } = this.#ports;
    onChange(share, (failure) => {
      this.#isStandby &&= failure === null;
      if (failure === null) {
        this.#share = share;
        const active = share !== null;
        const sinks = share?.sinks.length
          ? { [share.isDefault ? "except" : "only"]: share.sinks }
          : {};
        log.info({ active, reason, ...sinks }, active ? "delivering" : "not delivering");
      } else log.debug({ reason: reasonOf(failure) }, "could not start or stop delivery; retrying");
      this.#scheduleNextPoll();
    });
  }

  #scheduleNextPoll(): void {
    this.#isAsking = false;
    if (this.#isClosed) return;
    const isCurrent = !this.#hasMissedElection && this.#ports.reportsElections?.() === true;
    const isIdle = this.#isStandby && this.#share === null;
    const waitMs = isCurrent && isIdle ? STANDBY_POLL_MS : POLL_MS;
    this.#cancelNext = this.#ports.timers.after(waitMs, () => this.check());
  }
}
