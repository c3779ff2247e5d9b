/** Decides when to run the scheduler, and handles the scheduler's decision or failure. */
import type { Cib } from "@quorate/cib";
import type { SessionId, Time } from "@quorate/core";
import type { DcEffect, DecisionCause, DecisionInBrief } from "../../io/effects.ts";
import { ownAlarm } from "@quorate/replica";
import { nextDateSpecCheck } from "../../snapshot/rule-times.ts";

const UNDECIDED_PAUSE_MS = 10_000;
/**
 * While no transition is running, configuration changes trigger the scheduler at most this often. A
 * burst of changes would otherwise keep a processor busy.
 */
const CHANGES_EVERY_MS = 250;
const CONFIRMATION = "the last transition may have made more actions possible";

export interface SchedulerTriggerOptions {
  readonly session: SessionId;
  readonly emit: (effect: DcEffect) => void;
  /** Returns a request token that is unique across all leadership terms of this process. */
  readonly nextToken: () => number;
}

export class SchedulerTrigger {
  readonly #options: SchedulerTriggerOptions;
  #reason: string | null = "a new DC takes over";
  #isConfirmationDue = false;
  #asked: { readonly token: number; readonly cause: DecisionCause } | null = null;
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

  /** The reason why the current plan is outdated, or null. */
  get reason(): string | null {
    return this.#reason;
  }

  get isRequested(): boolean {
    return this.#reason !== null || this.#isConfirmationDue;
  }

  /** True if the next run has no other cause than a complete transition. */
  get isOnlyConfirming(): boolean {
    return this.#reason === null && this.#changed === null;
  }

  get hasFailed(): boolean {
    return this.#undecidedUntilMs !== null;
  }

  /** True if no scheduler run is requested, delayed or in progress. */
  get isIdle(): boolean {
    return !this.isRequested && this.#changed === null && this.#asked === null;
  }

  /**
   * Requests a scheduler run. If several requests arrive before the run, the first `why` is
   * recorded as the run's trigger.
   */
  request(why: string): void {
    this.#reason ??= why;
  }

  /** Requests the run that follows a complete transition. Any other run serves as well. */
  requestConfirmation(): void {
    this.#isConfirmationDue = true;
  }

  /**
   * Requests a scheduler run after a configuration change. The rate limit does not apply while a
   * transition is running (`isActing`), because actions planned before the change must not start
   * after the change.
   */
  onChange(why: string, isActing: boolean, { nowMs }: Time): void {
    const mustWait = !isActing && this.#asked === null;
    if (mustWait && nowMs - this.#askedAtMs < CHANGES_EVERY_MS) this.#changed ??= why;
    else this.request(why);
  }

  tick({ nowMs, wallMs }: Time): void {
    if (this.#changed !== null && nowMs - this.#askedAtMs >= CHANGES_EVERY_MS) {
      this.request(this.#changed);
      this.#changed = null;
    }
    if (wallMs < this.#recheckAtMs) return;
    this.#recheckAtMs = Number.POSITIVE_INFINITY;
    this.request("a time-based rule is due");
  }

  /** True if a requested run may start now. It replaces a confirmation that is in progress. */
  isDue({ nowMs }: Time): boolean {
    const isFree = this.#asked === null || this.#asked.cause.isConfirmation;
    return this.isRequested && isFree && nowMs >= (this.#undecidedUntilMs ?? 0);
  }

  /** Starts a scheduler run. `transition` is the number that the resulting transition will get. */
  ask({ cib, transition }: { cib: Cib; transition: number }, { nowMs, wallMs }: Time): void {
    const { emit, nextToken } = this.#options;
    const reason = this.#reason ?? this.#changed;
    const cause = { trigger: reason ?? CONFIRMATION, isConfirmation: reason === null };
    const token = nextToken();
    this.#asked = { token, cause };
    this.#reason = null;
    this.#changed = null;
    this.#isConfirmationDue = false;
    if (reason !== null) this.#askedAtMs = nowMs;
    this.#recheckAtMs = nextDateSpecCheck(cib, wallMs) ?? Number.POSITIVE_INFINITY;
    emit({ kind: "schedule", token, cib, wallMs, about: { ...cause, transition } });
  }

  /**
   * Handles the scheduler's decision. Returns the cause of the scheduler run, or null if the
   * decision is no longer awaited.
   */
  onDecision(token: number, decision: DecisionInBrief): DecisionCause | null {
    const cause = this.#takeAnswer(token);
    if (cause === null) return null;
    this.#undecidedUntilMs = null;
    this.#recheckAtMs = Math.min(
      this.#recheckAtMs,
      decision.graph.recheckAtMs ?? this.#recheckAtMs,
    );
    const { emit } = this.#options;
    for (const message of cause.isConfirmation ? [] : decision.warnings) {
      emit({ kind: "log", level: "warn", message, fields: {} });
    }
    return cause;
  }

  /**
   * Retries the scheduler after a pause. Only the first of a series of failures raises an event.
   */
  onFailure(token: number, why: string, time: Time): void {
    const trigger = this.#takeAnswer(token)?.trigger;
    if (trigger === undefined) return;
    this.request(trigger);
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

  #takeAnswer(token: number): DecisionCause | null {
    if (this.#asked?.token !== token) return null;
    const { cause } = this.#asked;
    this.#asked = null;
    return cause;
  }
}
