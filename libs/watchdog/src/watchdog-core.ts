/**
 * Keeps a node alive by its watchdog, for as long as the cluster has it for a member. Pure: the
 * process around it feeds `step` and performs what it returns, in order and at once.
 *
 * It asks again and again how the node stands in the replicated state, confirmed by a majority. An
 * answer is a lease, which counts from the moment the question was put. The device gets a sign of
 * life only while a lease holds. Source: docs/adr/0024-watchdog.md.
 *
 * Invariants: no lease from an answer that knows of a sentence, or that holds another notice than
 * this node's present or previous one; no lease longer than either notice promises; a notice is told only while the device is armed; the device is disarmed only when
 * the node has left, and the state that says so has no notice.
 */
import type { MonotonicMs } from "@quorate/core";
import { type LeaseBounds, resetsWithinMs } from "./lease-times.ts";

/**
 * `member`: in the view. `left`: it closed its gate with nothing active. `out`: anything else.
 * `sentenced`: this life is to end, whatever becomes of the node.
 */
export type LeaseStatus = "member" | "left" | "out" | "sentenced";

/** What the state is to hold of the watchdog. */
export interface WatchdogNoticeRequest {
  /** Each is written once, however often it is repeated. */
  readonly number: number;
  /** Null: the node has none, or none any more. */
  readonly resetsWithinMs: number | null;
  /** The notice is withdrawn, but the device still runs. */
  readonly isDisarming?: boolean;
}

export type WatchdogInput =
  | { readonly kind: "tick" }
  | (LeaseBounds & {
      readonly kind: "answer";
      readonly askedAtMs: MonotonicMs;
      readonly standing: LeaseStatus;
      /** What the state holds for this life of the node. */
      readonly announcedMs: number | null;
    })
  /** The answer to `arm`. `timeoutMs`: as it was read back from the device. */
  | { readonly kind: "armed"; readonly timeoutMs: number }
  | { readonly kind: "notArmed"; readonly why: string };

export type WatchdogEffect =
  /** Find out how the node stands, and have `word` written where the state does not hold it. */
  | {
      readonly kind: "ask";
      readonly askedAtMs: MonotonicMs;
      readonly noticeRequest: WatchdogNoticeRequest;
    }
  /** Open the device, which starts it. `timeoutMs` null: it may run, and keeps the time it has. */
  | { readonly kind: "arm"; readonly timeoutMs: number | null }
  | { readonly kind: "pet" }
  | { readonly kind: "disarm" }
  | {
      readonly kind: "log";
      readonly level: "info" | "warn" | "error";
      readonly message: string;
    };

export interface WatchdogCoreConfig {
  readonly leaseMs: number;
  readonly timeoutMs: number;
}

/** A device that could not be used is tried again after this time. */
const REFUSED_PAUSE_MS = 10_000;
/** Questions per lease: some may be lost, and elections take their time. */
const QUERIES_PER_LEASE = 10;
const ASK_MS_MAX = 1_000;
/** A notice of an earlier process that leaves less cannot be kept. */
const LEASE_MS_MIN = 1_000;

type Answer = Extract<WatchdogInput, { kind: "answer" }>;
type Device = "off" | "arming" | "armed";

export class WatchdogCore {
  readonly #config: WatchdogCoreConfig;
  #device: Device = "off";
  #leaseMs: number;
  #untilMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #mustReset = false;
  #noticeRequest: WatchdogNoticeRequest = { number: 0, resetsWithinMs: null };
  /** The state has held the word. */
  #isWritten = true;
  #askedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #notBeforeMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  /** The answer for which the device is being armed. */
  #first: Answer | null = null;
  /** The lease of the notice before the present one; the state may still hold that notice. */
  #previousLeaseMs: number | null = null;
  #isPetted = false;
  #refused = "";

  constructor(config: WatchdogCoreConfig) {
    this.#config = config;
    this.#leaseMs = config.leaseMs;
  }

  /** Whether the machine is reset when this process goes. */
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
    }
  }

  #tick(nowMs: MonotonicMs): readonly WatchdogEffect[] {
    const effects = this.#pet(nowMs);
    const everyMs = Math.min(ASK_MS_MAX, this.#leaseMs / QUERIES_PER_LEASE);
    if (this.#mustReset || nowMs - this.#askedAtMs < everyMs) return effects;
    this.#askedAtMs = nowMs;
    const isDisarming = this.#device === "armed" && this.#noticeRequest.resetsWithinMs === null;
    const noticeRequest = isDisarming
      ? { ...this.#noticeRequest, isDisarming }
      : this.#noticeRequest;
    return [...effects, { kind: "ask", askedAtMs: nowMs, noticeRequest }];
  }

  #pet(nowMs: MonotonicMs): readonly WatchdogEffect[] {
    if (this.#device !== "armed") return [];
    const holds = !this.#mustReset && nowMs < this.#untilMs;
    const changed = holds !== this.#isPetted;
    this.#isPetted = holds;
    if (holds) return [{ kind: "pet" }, ...(changed ? [logEffect("info", PETTED)] : [])];
    return changed ? [logEffect("error", LAPSED)] : [];
  }

  #onAnswer(answer: Answer, nowMs: MonotonicMs): readonly WatchdogEffect[] {
    const { askedAtMs, standing, announcedMs } = answer;
    if (this.#mustReset) return [];
    if (standing === "sentenced") return this.#onFenceIntent();
    if (standing === "out") return [];
    // A process before this one may have left the device running
    const isWanted = standing === "member" || announcedMs !== null;
    if (this.#device === "off") {
      const isDue = isWanted && nowMs >= this.#notBeforeMs && nowMs < askedAtMs + this.#leaseMs;
      if (!isDue) return [];
      this.#device = "arming";
      this.#first = answer;
      return [{ kind: "arm", timeoutMs: announcedMs === null ? this.#config.timeoutMs : null }];
    }
    if (this.#device === "arming") return [];
    this.#trackNotice(announcedMs);
    this.#extend(answer);
    if (standing === "left") return this.#withdraw(announcedMs);
    return [...this.#announce(), ...this.#followBounds(answer)];
  }

  /** The lease that this node should have. A longer configured one takes effect after a leave. */
  #wantedLeaseMs({ leastLeaseMs = 0, resetsWithinMsMax = Infinity }: LeaseBounds): number {
    const askedForMs = Math.min(leastLeaseMs, resetsWithinMsMax - this.#restMs);
    return Math.max(Math.min(this.#config.leaseMs, this.#leaseMs), askedForMs);
  }

  /**
   * Changes the notice, once the state holds the present one. A shorter lease takes effect before
   * its notice is sent, a longer one only after the state holds its notice.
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

  /** What this process says, or said last while it withdraws it. */
  get #noticeMs(): number {
    return this.#leaseMs + this.#restMs;
  }

  /** Two time-outs of the device. */
  #restMs = 0;

  #extend(answer: Answer): void {
    const { askedAtMs, announcedMs } = answer;
    const promisedMs = announcedMs === null ? this.#leaseMs : announcedMs - this.#restMs;
    if (promisedMs !== this.#leaseMs && promisedMs !== this.#previousLeaseMs) return;
    // An earlier process may have sent a notice with the wanted lease that is still on its way
    const leaseMs = Math.min(promisedMs, this.#leaseMs, this.#wantedLeaseMs(answer));
    this.#untilMs = Math.max(this.#untilMs, askedAtMs + leaseMs);
  }

  #onFenceIntent(): readonly WatchdogEffect[] {
    this.#mustReset = true;
    return this.isArmed ? [logEffect("error", BEING_FENCED)] : [];
  }

  /** A word that was written, and is gone or changed, needs a new number to be written again. */
  #trackNotice(announcedMs: number | null): void {
    const isThere = announcedMs === this.#noticeRequest.resetsWithinMs;
    if (isThere) this.#isWritten = true;
    else if (this.#isWritten) this.#setNotice(this.#noticeRequest.resetsWithinMs);
  }

  #setNotice(withinMs: number | null): void {
    this.#noticeRequest = { number: this.#noticeRequest.number + 1, resetsWithinMs: withinMs };
    this.#isWritten = false;
  }

  #announce(): readonly WatchdogEffect[] {
    if (this.#noticeRequest.resetsWithinMs === null) this.#setNotice(this.#noticeMs);
    return [];
  }

  /** Not before the notice was seen: one that is still on its way would outlive the withdrawal. */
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
    return [{ kind: "disarm" }, logEffect("info", "the node has left: the watchdog is disarmed")];
  }

  #onArmed(timeoutMs: number, nowMs: MonotonicMs): readonly WatchdogEffect[] {
    const first = this.#first;
    if (this.#device !== "arming" || first === null) return [];
    this.#device = "armed";
    this.#refused = "";
    this.#restMs = resetsWithinMs({ leaseMs: 0, timeoutMs });
    // What the cluster was told in this life goes on to hold, whatever the configuration says now
    const { announcedMs } = first;
    this.#leaseMs = announcedMs === null ? this.#wantedLeaseMs(first) : announcedMs - this.#restMs;
    this.#setNotice(this.#noticeMs);
    if (this.#leaseMs < LEASE_MS_MIN) {
      this.#mustReset = true;
      return [logEffect("error", `${CHANGED} ${announcedMs} ms`)];
    }
    this.#extend(first);
    return this.#pet(nowMs);
  }

  #onRefusal(why: string, nowMs: MonotonicMs): readonly WatchdogEffect[] {
    if (this.#device !== "arming") return [];
    this.#device = "off";
    this.#notBeforeMs = nowMs + REFUSED_PAUSE_MS;
    if (why === this.#refused) return [];
    this.#refused = why;
    return [logEffect("error", `no watchdog, so this node cannot fence itself: ${why}`)];
  }
}

const PETTED = "the watchdog keeps this node alive while the cluster has it for a member";
const LAPSED =
  "the cluster has not confirmed this node for too long: the watchdog gets no more signs of life";
const BEING_FENCED = "the cluster fences this node: its watchdog resets it now";
const CHANGED =
  "the time-out of the watchdog has changed since the cluster was told of a reset within";

function logEffect(level: "info" | "warn" | "error", message: string): WatchdogEffect {
  return { kind: "log", level, message };
}
