/**
 * Feeds the node's watchdog for as long as the cluster confirms that the node is a member. Pure:
 * the caller passes inputs to `step` and performs the effects at once, in order.
 *
 * The core repeatedly queries the node's status in the replicated state, confirmed by a majority.
 * Each answer grants a lease that counts from when the query was sent, and the device is fed only
 * while a lease is valid. The node also publishes a notice: its promise to reset within a given
 * time. A node that watches SBD devices also feeds the device while its mailbox is clear
 * (mailbox-lease.ts). Source: docs/adr/0024-watchdog.md, docs/adr/0030-sbd.md.
 *
 * Invariants:
 * - An answer grants no lease if it shows a fence intent, or a notice other than this node's
 *   current or previous notice.
 * - A lease is never longer than the current or the previous notice allows.
 * - A notice is published only while the device is armed.
 * - The device is disarmed only after the node has left the cluster and its notice is removed.
 */
import { sbdWatchText } from "@quorate/cib";
import type { BootId, MonotonicMs } from "@quorate/core";
import { type LeaseBounds, resetsWithinMs } from "./lease-times.ts";
import { MailboxLease } from "./mailbox-lease.ts";
import type { MailboxEvent } from "./mailbox-reader.ts";

/**
 * The node's status according to the cluster.
 * - `member`: the node is in the view.
 * - `left`: the node left cleanly, runs no resources and accepts no commands.
 * - `sentenced`: the node's current boot has a fence intent, so the machine must reset.
 * - `out`: any other state.
 */
export type LeaseStatus = "member" | "left" | "out" | "sentenced";

/**
 * The notice (the promise to reset in time) that the watchdog wants stored in the replicated state.
 */
export interface WatchdogNoticeRequest {
  /**
   * Identifies the request. A request with a given number is written to the log only once, however
   * often the watchdog repeats the request.
   */
  readonly number: number;
  /** The promised reset time. Null if the node promises nothing, or is withdrawing its promise. */
  readonly resetsWithinMs: number | null;
  /** True if the promise to reset is withdrawn but the device is still running. */
  readonly isDisarming?: boolean;
  /** The SBD mailboxes that the node watches, as `sbdWatchText` formats them. */
  readonly sbd?: string;
}

/** The SBD fields of the policy-engine's reply to a watchdog query. */
export interface SbdAnswer {
  /** The SBD part of this boot's notice according to the replicated state, if it has one. */
  readonly announcedSbd?: string;
  /** The last known boot of each node. Absent unless the query names SBD devices. */
  readonly bootIds?: readonly BootId[];
}

export type WatchdogInput =
  | { readonly kind: "tick" }
  | MailboxEvent
  | (LeaseBounds &
      SbdAnswer & {
        readonly kind: "answer";
        readonly askedAtMs: MonotonicMs;
        readonly standing: LeaseStatus;
        /** The reset time promised for this boot according to the replicated state, or null. */
        readonly announcedMs: number | null;
      })
  /** The answer to `arm`. `timeoutMs` is the value read back from the device. */
  | { readonly kind: "armed"; readonly timeoutMs: number }
  | { readonly kind: "notArmed"; readonly why: string };

export type WatchdogEffect =
  /**
   * Queries the node's status, and asks the cluster to store the node's promise to reset
   * (`noticeRequest`) unless the promise is already stored.
   */
  | {
      readonly kind: "ask";
      readonly askedAtMs: MonotonicMs;
      readonly noticeRequest: WatchdogNoticeRequest;
    }
  /**
   * Opens the watchdog device, which starts its countdown. `timeoutMs` is null if this boot has a
   * notice: the device then keeps its timeout, and keeps running even if arming fails.
   */
  | { readonly kind: "arm"; readonly timeoutMs: number | null }
  | { readonly kind: "pet" }
  | { readonly kind: "disarm" }
  /** Resets the machine without waiting for the device. No promise relies on its success. */
  | { readonly kind: "reset" }
  | {
      readonly kind: "log";
      readonly level: "info" | "warn" | "error";
      readonly message: string;
    };

export interface WatchdogCoreConfig {
  readonly leaseMs: number;
  readonly timeoutMs: number;
  /** The number of SBD devices. Default: none. */
  readonly sbdDeviceCount?: number;
}

/** A device that could not be used is tried again after this time, unless it has a notice. */
const REFUSED_PAUSE_MS = 10_000;
/**
 * The number of status queries per lease period. Several are needed, because a query may be lost or
 * delayed by an election.
 */
const QUERIES_PER_LEASE = 10;
const ASK_MS_MAX = 1_000;

type Answer = Extract<WatchdogInput, { kind: "answer" }>;
type Device = "off" | "arming" | "armed";

export class WatchdogCore {
  readonly #config: WatchdogCoreConfig;
  #device: Device = "off";
  /** The timeout that the device reported when it was armed. */
  #timeoutMs = 0;
  /** Not positive while the notice of a previous process is too short for any lease. */
  #leaseMs: number;
  #untilMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #mustReset = false;
  #noticeRequest: WatchdogNoticeRequest = { number: 0, resetsWithinMs: null };
  /** True once the current notice (the promise to reset) has been seen in the replicated state. */
  #isWritten = true;
  #askedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #notBeforeMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  /**
   * The cluster's answer that caused the device to be armed. The answer is kept until arming
   * finishes.
   */
  #first: Answer | null = null;
  /**
   * The lease duration before the last change. The replicated state may still hold the reset time
   * that was promised for that duration.
   */
  #previousLeaseMs: number | null = null;
  #isPetted = false;
  #refused = "";
  readonly #mailboxes: MailboxLease;
  /** The number of the notice in the last query. */
  #askedNumber = 0;

  constructor(config: WatchdogCoreConfig) {
    this.#config = config;
    this.#leaseMs = config.leaseMs;
    this.#mailboxes = new MailboxLease(config.sbdDeviceCount ?? 0);
  }

  /** True if the SBD mailboxes must be read. */
  get watchesSbd(): boolean {
    return this.#device === "armed" && !this.#mustReset && this.#mailboxes.isWanted;
  }

  /** True if the device is armed, so that the machine will be reset if this process exits. */
  get isArmed(): boolean {
    return this.#device !== "off";
  }

  step(input: WatchdogInput, nowMs: MonotonicMs): readonly WatchdogEffect[] {
    switch (input.kind) {
      case "tick":
        return this.#tick(nowMs);
      case "answer":
        return this.#onAnswer(input, nowMs);
      case "armed":
        return this.#onArmed(input.timeoutMs, nowMs);
      case "notArmed":
        return this.#onRefusal(input.why, nowMs);
      case "mailboxClaimed":
        this.#mailboxes.onClaimed(input.device, input.mailbox);
        return [];
      case "mailboxClear":
        this.#mailboxes.onClear(input.mailbox, input.readAtMs);
        return [];
      case "mailboxFatal":
        this.#mustReset = true;
        return [logEffect("error", `${input.description}: resetting this node`), { kind: "reset" }];
    }
  }

  #tick(nowMs: MonotonicMs): readonly WatchdogEffect[] {
    const effects = this.#pet(nowMs);
    const everyMs = Math.min(ASK_MS_MAX, this.#leaseMs / QUERIES_PER_LEASE);
    if (this.#mustReset || nowMs - this.#askedAtMs < everyMs) return effects;
    this.#askedAtMs = nowMs;
    this.#followMailboxes();
    this.#askedNumber = this.#noticeRequest.number;
    const isDisarming = this.#device === "armed" && this.#noticeRequest.resetsWithinMs === null;
    const noticeRequest = isDisarming
      ? { ...this.#noticeRequest, isDisarming }
      : this.#noticeRequest;
    return [...effects, { kind: "ask", askedAtMs: nowMs, noticeRequest }];
  }

  #pet(nowMs: MonotonicMs): readonly WatchdogEffect[] {
    if (this.#device !== "armed") return [];
    const about = { requested: this.#noticeRequest.sbd, restMs: this.#mailboxRestMs };
    const mayLive = nowMs < this.#untilMs || this.#mailboxes.holds(nowMs, about);
    const holds = !this.#mustReset && mayLive;
    const changed = holds !== this.#isPetted;
    this.#isPetted = holds;
    if (!changed) return holds ? [{ kind: "pet" }] : [];
    const [petted, lapsed] = this.watchesSbd ? [PETTED_SBD, LAPSED_SBD] : [PETTED, LAPSED];
    return holds ? [{ kind: "pet" }, logEffect("info", petted)] : [logEffect("error", lapsed)];
  }

  /**
   * Puts the current mailboxes into the notice. A notice that was sent is changed only after it is
   * committed, because it could otherwise reach the log after its successor.
   */
  #followMailboxes(): void {
    const { number, resetsWithinMs: withinMs, sbd } = this.#noticeRequest;
    if (withinMs === null || (!this.#isWritten && number === this.#askedNumber)) return;
    if (sbd !== this.#wantedSbd) this.#setNotice(withinMs);
  }

  get #wantedSbd(): string | undefined {
    const watch = this.#mailboxes.wanted(this.#mailboxRestMs);
    return watch === null ? undefined : sbdWatchText(watch);
  }

  #onAnswer(answer: Answer, nowMs: MonotonicMs): readonly WatchdogEffect[] {
    const { askedAtMs, standing, announcedMs } = answer;
    if (this.#mustReset) return [];
    if (standing === "sentenced") return this.#onFenceIntent();
    if (standing === "out") return [];
    this.#mailboxes.onAnswer(answer);
    // A previous process may have left the device running
    const isWanted = standing === "member" || announcedMs !== null;
    if (this.#device === "off") {
      const isPaused = announcedMs === null && nowMs < this.#notBeforeMs;
      const isDue = isWanted && !isPaused && nowMs < askedAtMs + this.#leaseMs;
      if (!isDue) return [];
      this.#device = "arming";
      this.#first = answer;
      return [{ kind: "arm", timeoutMs: announcedMs === null ? this.#config.timeoutMs : null }];
    }
    if (this.#device === "arming") return [];
    this.#trackNotice(answer);
    this.#extend(answer);
    if (standing === "left") return this.#withdraw(announcedMs);
    return [...this.#announce(), ...this.#followBounds(answer)];
  }

  /** Returns the lease duration that this node should use. */
  #wantedLeaseMs({ leastLeaseMs = 0, resetsWithinMsMax = Infinity }: LeaseBounds): number {
    const askedForMs = Math.min(leastLeaseMs, resetsWithinMsMax - this.#restMs);
    return Math.max(this.#config.leaseMs, askedForMs);
  }

  /**
   * Adapts the lease and the promised reset time to the cluster's limits, once the current promise
   * is committed. A shorter lease takes effect before the new promise is sent, and a longer lease
   * only after the new promise is committed.
   */
  #followBounds(answer: Answer): readonly WatchdogEffect[] {
    const wantedMs = this.#wantedLeaseMs(answer);
    const isSettled = this.#isWritten && answer.announcedMs === this.#noticeMs;
    if (wantedMs === this.#leaseMs || !isSettled) return [];
    this.#previousLeaseMs = this.#leaseMs;
    this.#leaseMs = wantedMs;
    this.#untilMs = Math.min(this.#untilMs, answer.askedAtMs + wantedMs);
    this.#setNotice(this.#noticeMs);
    return [logEffect("info", `the watchdog's lease changes to ${wantedMs} ms`)];
  }

  /** The reset time that follows from the current lease and device timeout. */
  get #noticeMs(): number {
    return this.#leaseMs + this.#restMs;
  }

  /** The part of the reset time that follows the end of the lease. */
  get #restMs(): number {
    return resetsWithinMs({ leaseMs: 0, timeoutMs: this.#timeoutMs });
  }

  /**
   * The time from the last decision to feed until the machine is reset or this process is dead. An
   * SBD message need not stay for the timeout that follows the death.
   */
  get #mailboxRestMs(): number {
    return this.#restMs - this.#timeoutMs;
  }

  #extend(answer: Answer): void {
    const { askedAtMs, announcedMs } = answer;
    const promisedMs = announcedMs === null ? this.#leaseMs : announcedMs - this.#restMs;
    if (promisedMs !== this.#leaseMs && promisedMs !== this.#previousLeaseMs) return;
    // Also cap at the wanted lease duration, because a previous process may have promised that
    // shorter lease in a log entry that is not committed yet
    const leaseMs = Math.min(promisedMs, this.#leaseMs, this.#wantedLeaseMs(answer));
    this.#untilMs = Math.max(this.#untilMs, askedAtMs + leaseMs);
  }

  #onFenceIntent(): readonly WatchdogEffect[] {
    this.#mustReset = true;
    return this.isArmed ? [logEffect("error", BEING_FENCED)] : [];
  }

  /**
   * Tracks whether the node's promise to reset is stored in the replicated state. If a committed
   * promise is later removed or changed, the request gets a new number, so that the promise is
   * written again.
   */
  #trackNotice({ announcedMs, announcedSbd }: Answer): void {
    const { resetsWithinMs: withinMs, sbd } = this.#noticeRequest;
    const isThere = announcedMs === withinMs && announcedSbd === sbd;
    if (isThere) this.#isWritten = true;
    else if (this.#isWritten) this.#setNotice(this.#noticeRequest.resetsWithinMs);
  }

  #setNotice(withinMs: number | null): void {
    const request = { number: this.#noticeRequest.number + 1, resetsWithinMs: withinMs };
    const sbd = withinMs === null ? undefined : this.#wantedSbd;
    this.#noticeRequest = sbd === undefined ? request : { ...request, sbd };
    this.#isWritten = false;
  }

  #announce(): readonly WatchdogEffect[] {
    if (this.#noticeRequest.resetsWithinMs === null) this.#setNotice(this.#noticeMs);
    return [];
  }

  /**
   * Withdraws the promise to reset, but only after the promise is committed. Otherwise the promise
   * could reach the log after its own withdrawal.
   */
  #withdraw(announcedMs: number | null): readonly WatchdogEffect[] {
    if (!this.#isWritten) return [];
    if (this.#noticeRequest.resetsWithinMs !== null) {
      this.#setNotice(null);
      return [];
    }
    if (announcedMs !== null) return [];
    this.#device = "off";
    this.#isPetted = false;
    this.#leaseMs = this.#config.leaseMs;
    this.#previousLeaseMs = null;
    this.#untilMs = Number.NEGATIVE_INFINITY;
    return [
      { kind: "disarm" },
      logEffect("info", "the node has left the cluster: the watchdog is disarmed"),
    ];
  }

  #onArmed(timeoutMs: number, nowMs: MonotonicMs): readonly WatchdogEffect[] {
    const first = this.#first;
    if (this.#device !== "arming" || first === null) return [];
    this.#device = "armed";
    this.#refused = "";
    this.#timeoutMs = timeoutMs;
    // A reset time already promised in this boot stays binding until its successor is committed
    const { announcedMs } = first;
    this.#leaseMs = announcedMs === null ? this.#wantedLeaseMs(first) : announcedMs - this.#restMs;
    this.#setNotice(this.#noticeMs);
    this.#extend(first);
    return this.#pet(nowMs);
  }

  #onRefusal(why: string, nowMs: MonotonicMs): readonly WatchdogEffect[] {
    if (this.#device !== "arming") return [];
    this.#device = "off";
    // A device with a notice was left running, and must be fed or stopped soon
    if (this.#first?.announcedMs === null) this.#notBeforeMs = nowMs + REFUSED_PAUSE_MS;
    if (why === this.#refused) return [];
    this.#refused = why;
    return [logEffect("error", `no watchdog, so this node cannot fence itself: ${why}`)];
  }
}

const PETTED = "feeding the watchdog while the cluster confirms this node's membership";
const LAPSED =
  "the lease has expired without a confirmation from the cluster: no longer feeding the watchdog";
const PETTED_SBD = `${PETTED} or its SBD mailbox is clear`;
const LAPSED_SBD =
  "the lease has expired, and too few SBD devices are readable: no longer feeding the watchdog";
const BEING_FENCED = "the cluster is fencing this node: letting the watchdog reset it";

function logEffect(level: "info" | "warn" | "error", message: string): WatchdogEffect {
  return { kind: "log", level, message };
}
