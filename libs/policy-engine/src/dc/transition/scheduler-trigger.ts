/** Decides when to run the scheduler, and handles the scheduler's decision or failure. */
import type { Cib } from "@quorate/cib";
import type { SessionId, Time } from "@quorate/core";
import type { DcEffect, DecisionInBrief } from "../../io/effects.ts";
import { ownAlarm } from "@quorate/replica";
import { nextDateSpecCheck } from "../../snapshot/rule-times.ts";

const UNDECIDED_PAUSE_MS = 10_000;
/**
 * While no transition is running, configuration changes trigger the scheduler at most this often. A
 * burst of changes would otherwise keep a processor busy.
 */
const CHANGES_EVERY_MS = 250;

export interface SchedulerTriggerOptions {
  readonly session: SessionId;
  readonly emit: (effect: DcEffect) => void;
  /** Returns a request token that is unique across all leadership terms of this process. */
  readonly nextToken: () => number;
}

export class SchedulerTrigger {
  readonly #options: SchedulerTriggerOptions;
  #wanted: string | null = "a new DC takes over";
  #asked: { readonly token: number; readonly trigger: string } | null = null;
  /** The time of the next attempt after a scheduler failure, or null if the last run succeeded. */
  #undecidedUntilMs: number | null = null;
  /** When a rule of the last decision may change its result, in wall time. */
  #recheckAtMs: number = Number.POSITIVE_INFINITY;
  /**
   * The reason for a scheduler run that the rate limit on configuration changes is delaying, or
   * null if no run is delayed. Only the first reason is kept.
   */
  #changed: string | null = null;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SchedulerTriggerOptions) {
    this.#options = options;
  }

  /** The reason why the scheduler must run, or null if no run is needed. */
  get wanted(): string | null {
    return this.#wanted;
  }

  get hasFailed(): boolean {
    return this.#undecidedUntilMs !== null;
  }

  /** True if no scheduler run is wanted, delayed or in progress. */
  get isIdle(): boolean {
    return this.#wanted === null && this.#changed === null && this.#asked === null;
  }

  /**
   * Requests a scheduler run. If several requests arrive before the run, the first `why` is
   * recorded as the run's trigger.
   */
  want(why: string): void {
    this.#wanted ??= why;
  }

  /**
   * Requests a scheduler run after a configuration change. The rate limit does not apply while a
   * transition is running (`isActing`), because actions planned before the change must not start
   * after the change.
   */
  onChange(why: string, isActing: boolean, { nowMs }: Time): void {
    const mustWait = !isActing && this.#asked === null;
    if (mustWait && nowMs - this.#askedAtMs < CHANGES_EVERY_MS) this.#changed ??= why;
    else this.want(why);
  }

  tick({ nowMs, wallMs }: Time): void {
    if (this.#changed !== null && nowMs - this.#askedAtMs >= CHANGES_EVERY_MS) {
      this.want(this.#changed);
      this.#changed = null;
    }
    if (wallMs < this.#recheckAtMs) return;
    this.#recheckAtMs = Number.POSITIVE_INFINITY;
    this.want("a time-based rule is due");
  }

  /** True if a scheduler run is wanted and may start now. */
  isDue({ nowMs }: Time): boolean {
    return this.#wanted !== null && this.#asked === null && nowMs >= (this.#undecidedUntilMs ?? 0);
  }

  /** Starts a scheduler run. `transition` is the number that the resulting transition will get. */
  ask({ cib, transition }: { cib: Cib; transition: number }, { nowMs, wallMs }: Time): void {
    const { emit, nextToken } = this.#options;
    const trigger = this.#wanted ?? "";
    const token = nextToken();
    this.#asked = { token, trigger };
    this.#wanted = null;
    this.#changed = null;
    this.#askedAtMs = nowMs;
    this.#recheckAtMs = nextDateSpecCheck(cib, wallMs) ?? Number.POSITIVE_INFINITY;
    emit({ kind: "schedule", token, cib, wallMs, about: { trigger, transition } });
  }

  /**
   * Handles the scheduler's decision. Returns the reason for the scheduler run, or null if the
   * decision is no longer awaited.
   */
  onDecision(token: number, decision: DecisionInBrief): string | null {
    const trigger = this.#takeAnswer(token);
    if (trigger === null) return null;
    this.#undecidedUntilMs = null;
    this.#recheckAtMs = Math.min(
      this.#recheckAtMs,
      decision.graph.recheckAtMs ?? this.#recheckAtMs,
    );
    const { emit } = this.#options;
    for (const message of decision.warnings) {
      emit({ kind: "log", level: "warn", message, fields: {} });
    }
    return trigger;
  }

  /**
   * Retries the scheduler after a pause. Only the first of a series of failures raises an event.
   */
  onFailure(token: number, why: string, time: Time): void {
    const trigger = this.#takeAnswer(token);
    if (trigger === null) return;
    this.want(trigger);
    const { emit, session } = this.#options;
    const message = "the scheduler failed; resources stay as they are until it succeeds";
    emit({ kind: "log", level: "error", message, fields: { why } });
    if (this.#undecidedUntilMs === null) {
      const text =
        `The scheduler failed (${why}) while handling "${trigger}". No resource is started, ` +
        "stopped or moved until it succeeds. Check the configuration: `quorate cib verify --live`";
      emit({
        kind: "propose",
        command: {
          kind: "alarm",
          atMs: time.wallMs,
          requestId: `${session}/undecided/${token}`,
          ...ownAlarm("policy.undecided", { trigger, why }),
          severity: "critical",
          node: null,
          resource: null,
          message: text,
        },
      });
    }
    this.#undecidedUntilMs = time.nowMs + UNDECIDED_PAUSE_MS;
  }

  #takeAnswer(token: number): string | null {
    if (this.#asked?.token !== token) return null;
    const { trigger } = this.#asked;
    this.#asked = null;
    return trigger;
  }
}
