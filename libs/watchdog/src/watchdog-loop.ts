/**
 * The loop of the watchdog service: time and what the cluster answers go into the keeper, and its
 * effects to the device, at once and in order. It decides nothing. Read next: watchdog-core.ts.
 */
import { type Log, type MonotonicMs, type Timers, reasonOf } from "@quorate/core";
import type { LeaseBounds } from "./lease-times.ts";
import {
  type WatchdogCoreConfig,
  type WatchdogEffect,
  type WatchdogInput,
  type LeaseStatus,
  WatchdogCore,
  type WatchdogNoticeRequest,
} from "./watchdog-core.ts";

export interface WatchdogVerdict extends LeaseBounds {
  readonly standing: LeaseStatus;
  /** What the cluster was told of the watchdog; null: nothing. */
  readonly announcedMs: number | null;
}

export interface WatchdogPorts {
  readonly timers: Timers;
  readonly log: Log;
  readonly device: {
    /**
     * `failure` null: it runs, with this time-out. `timeoutMs` null: it may run already, and keeps
     * what it has.
     */
    arm(timeoutMs: number | null, onArmed: (failure: unknown, actualMs: number) => void): void;
    pet(): void;
    disarm(): void;
  };
  /** Asks the policy-engine of this node. Without an answer in time `onVerdict` is not called. */
  readonly ask: (
    noticeRequest: WatchdogNoticeRequest,
    onVerdict: (verdict: WatchdogVerdict) => void,
  ) => void;
}

/** Signs of life per time-out: some may come late on a busy machine. */
const PETS_PER_TIMEOUT = 10;
const PET_MS_MAX = 500;

export class WatchdogLoop {
  readonly #ports: WatchdogPorts;
  readonly #core: WatchdogCore;
  readonly #everyMs: number;
  #standing: LeaseStatus = "out";
  /** When the newest question that has an answer was asked. */
  #confirmedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #stopTicks = (): void => {};

  constructor(config: WatchdogCoreConfig, ports: WatchdogPorts) {
    this.#ports = ports;
    this.#core = new WatchdogCore(config);
    this.#everyMs = Math.min(PET_MS_MAX, config.timeoutMs / PETS_PER_TIMEOUT);
  }

  /** Whether the machine is reset when this process goes. */
  get isArmed(): boolean {
    return this.#core.isArmed;
  }

  /** Whether a question that was asked after `atMs` has been answered. */
  hasAnswerSince(atMs: MonotonicMs): boolean {
    return this.#confirmedAtMs > atMs;
  }

  /**
   * Whether a stop that was requested at `atMs` should wait for the device to be disarmed. An older
   * answer does not decide that: the node may have left since.
   */
  mayDisarm(atMs: MonotonicMs): boolean {
    if (!this.isArmed || this.#standing === "sentenced") return false;
    return this.#standing === "left" || !this.hasAnswerSince(atMs);
  }

  start(): void {
    this.#stopTicks = this.#ports.timers.every(this.#everyMs, () => this.#feed({ kind: "tick" }));
  }

  stop(): void {
    this.#stopTicks();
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
      }
      this.#feed({ kind: "answer", askedAtMs, ...verdict });
    });
  }
}
