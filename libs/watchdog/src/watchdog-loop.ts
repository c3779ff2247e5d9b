/**
 * The watchdog service's event loop. The loop passes ticks and the cluster's answers to
 * `WatchdogCore`, and performs the resulting effects on the device at once and in order. Read next:
 * watchdog-core.ts.
 */
import { type Log, type MonotonicMs, type Timers, reasonOf } from "@quorate/core";
import type { LeaseBounds } from "./lease-times.ts";
import { MailboxReader, type MailboxReaderPorts, type SbdConfig } from "./mailbox-reader.ts";
import {
  type WatchdogCoreConfig,
  type WatchdogEffect,
  type WatchdogInput,
  type LeaseStatus,
  type SbdAnswer,
  WatchdogCore,
  type WatchdogNoticeRequest,
} from "./watchdog-core.ts";

export interface WatchdogVerdict extends LeaseBounds, SbdAnswer {
  readonly standing: LeaseStatus;
  /** The reset time promised for this boot according to the replicated state, or null. */
  readonly announcedMs: number | null;
}

export interface WatchdogPorts {
  readonly timers: Timers;
  readonly log: Log;
  readonly device: {
    /**
     * Starts the device and reports its actual timeout. With a null `timeoutMs` the device keeps
     * its timeout, and is left running even after a failure.
     */
    arm(timeoutMs: number | null, onArmed: (failure: unknown, actualMs: number) => void): void;
    pet(): void;
    disarm(): void;
  };
  /** Tries to reset the machine at once. The device resets it later if that fails. */
  readonly reset: () => void;
  /** Queries this node's policy-engine. `onVerdict` is not called on a timeout. */
  readonly ask: (
    noticeRequest: WatchdogNoticeRequest,
    onVerdict: (verdict: WatchdogVerdict) => void,
  ) => void;
  /** Absent if the node has no SBD devices. */
  readonly sbd?: SbdConfig & Pick<MailboxReaderPorts, "access" | "bootListAccess">;
}

/** The device is fed this many times per timeout, because writes may be late on a busy machine. */
const PETS_PER_TIMEOUT = 10;
const PET_MS_MAX = 500;

export class WatchdogLoop {
  readonly #ports: WatchdogPorts;
  readonly #core: WatchdogCore;
  readonly #everyMs: number;
  readonly #reader: MailboxReader | null = null;
  #standing: LeaseStatus = "out";
  /** When the newest answered query was sent. */
  #confirmedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #stopTicks = (): void => {};

  constructor(config: Omit<WatchdogCoreConfig, "sbdDeviceCount">, ports: WatchdogPorts) {
    this.#ports = ports;
    const { timers, log, sbd } = ports;
    this.#core = new WatchdogCore({ ...config, sbdDeviceCount: sbd?.paths.length ?? 0 });
    this.#everyMs = Math.min(PET_MS_MAX, config.timeoutMs / PETS_PER_TIMEOUT);
    if (sbd === undefined) return;
    const { access, bootListAccess, ...own } = sbd;
    this.#reader = new MailboxReader(own, {
      access,
      bootListAccess,
      timers,
      log,
      onEvent: (event) => this.#feed(event),
    });
  }

  /** Describes the SBD devices that cannot be used now, or returns null. */
  get sbdProblem(): string | null {
    return this.#reader?.problem ?? null;
  }

  /** True if the device is armed, so that the machine will be reset if this process exits. */
  get isArmed(): boolean {
    return this.#core.isArmed;
  }

  /** True if a query sent after `atMs` has been answered. */
  hasAnswerSince(atMs: MonotonicMs): boolean {
    return this.#confirmedAtMs > atMs;
  }

  /**
   * True if a service shutdown requested at `atMs` should keep waiting for the device to be
   * disarmed. A cluster answer from before `atMs` is not conclusive, because the node may have left
   * the cluster since.
   */
  mayDisarm(atMs: MonotonicMs): boolean {
    if (!this.isArmed || this.#standing === "sentenced") return false;
    return this.#standing === "left" || !this.hasAnswerSince(atMs);
  }

  start(): void {
    this.#stopTicks = this.#ports.timers.every(this.#everyMs, () => {
      this.#feed({ kind: "tick" });
      if (this.#core.watchesSbd) this.#reader?.tick();
      else this.#reader?.stop();
    });
  }

  stop(): void {
    this.#stopTicks();
    this.#reader?.stop();
  }

  #feed(input: WatchdogInput): void {
    for (const effect of this.#core.step(input, this.#ports.timers.nowMs())) this.#perform(effect);
  }

  #perform(effect: WatchdogEffect): void {
    const { device, log } = this.#ports;
    switch (effect.kind) {
      case "pet":
        return device.pet();
      case "disarm":
        return device.disarm();
      case "reset":
        return this.#ports.reset();
      case "arm":
        return device.arm(effect.timeoutMs, (failure, timeoutMs) => {
          if (failure === null) this.#feed({ kind: "armed", timeoutMs });
          else this.#feed({ kind: "notArmed", why: reasonOf(failure) });
        });
      case "ask":
        return this.#ask(effect.askedAtMs, effect.noticeRequest);
      case "log":
        return log[effect.level]({}, effect.message);
    }
  }

  #ask(askedAtMs: MonotonicMs, noticeRequest: WatchdogNoticeRequest): void {
    this.#ports.ask(noticeRequest, (verdict) => {
      if (askedAtMs >= this.#confirmedAtMs) {
        this.#confirmedAtMs = askedAtMs;
        this.#standing = verdict.standing;
        this.#reader?.onBoots(verdict.bootIds ?? []);
      }
      this.#feed({ kind: "answer", askedAtMs, ...verdict });
    });
  }
}
