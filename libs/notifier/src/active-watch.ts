/** Finds out whether this notifier is the active one: the one beside the DC. */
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
  /** The DC as this node's policy-engine knows it; null: none. */
  readonly dc: (onAnswer: (failure: unknown, dc: NodeName | null) => void) => void;
  /** Whether the cluster has that node. False also when nobody answers. */
  readonly isOnline: (node: NodeName, onAnswer: (isOnline: boolean) => void) => void;
  /** Begins to deliver, or ends. What fails is tried again at the next look. */
  readonly onChange: (isActive: boolean, onDone: (failure: unknown) => void) => void;
}

const POLL_MS = 1_000;
/** In which the notifier beside the former DC commits what it is just delivering. */
const HAND_OVER_MS = 500;
/** A policy-engine that is silent so long counts as gone: another instance will deliver. */
const SILENCE_MS = 5_000;

export class ActiveWatch {
  readonly #node: NodeName;
  readonly #ports: ActivePorts;
  #isActive = false;
  #heardAtMs: MonotonicMs;
  #isClosed = false;
  #isAsking = false;
  #cancelNext = (): void => {};
  /** The last DC that was known. */
  #former: NodeName | null = null;

  constructor(node: NodeName, ports: ActivePorts) {
    this.#node = node;
    this.#ports = ports;
    this.#heardAtMs = ports.timers.nowMs();
  }

  /** The DC may have moved. Asks now, and from then on every second. */
  check(): void {
    if (this.#isAsking || this.#isClosed) return;
    this.#cancelNext();
    this.#isAsking = true;
    const { timers, log, dc } = this.#ports;
    dc((failure, found) => {
      if (failure === null) {
        this.#heardAtMs = timers.nowMs();
        return this.#take(found);
      }
      log.debug({ reason: reasonOf(failure) }, "policy-engine does not answer");
      // Without one beside it this node has no DC any more
      const isGone = isQuorateError(failure) && failure.code === "QUORATE_DISCONNECTED";
      const isSilent = timers.nowMs() - this.#heardAtMs > SILENCE_MS;
      if (isGone || isSilent) return this.#set(false, "the policy-engine does not answer");
      this.#rest();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelNext();
  }

  #take(dc: NodeName | null): void {
    const former = this.#former;
    this.#former = dc ?? former;
    const set = (): void =>
      this.#set(dc === this.#node, dc === null ? "no DC is known" : `the DC is ${dc}`);
    if (dc !== this.#node || former === null || former === this.#node) return set();
    const { isOnline, timers } = this.#ports;
    isOnline(former, (online) => (online ? void timers.after(HAND_OVER_MS, set) : set()));
  }

  #set(isActive: boolean, reason: string): void {
    if (isActive === this.#isActive || this.#isClosed) return this.#rest();
    const { log, onChange } = this.#ports;
    onChange(isActive, (failure) => {
      if (failure === null) {
        this.#isActive = isActive;
        log.info({ active: isActive, reason }, isActive ? "delivering" : "not delivering");
      } else log.debug({ reason: reasonOf(failure) }, "it is tried again");
      this.#rest();
    });
  }

  #rest(): void {
    this.#isAsking = false;
    if (this.#isClosed) return;
    this.#cancelNext = this.#ports.timers.after(POLL_MS, () => this.check());
  }
}
