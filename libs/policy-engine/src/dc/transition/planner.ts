/** When the scheduler is asked, and what becomes of its answer. */
import type { Cib } from "@quorate/cib";
import type { SessionId, Time } from "@quorate/core";
import type { DcEffect, DecisionInBrief } from "../../io/effects.ts";
import { ownAlarm } from "@quorate/replica";

const UNDECIDED_PAUSE_MS = 10_000;
/**
 * While nothing is under way, changes of the configuration are looked at so often at most: many in
 * a row, of which most need nothing done, would otherwise keep a processor busy.
 */
const CHANGES_EVERY_MS = 250;

export interface PlannerOptions {
  readonly session: SessionId;
  readonly emit: (effect: DcEffect) => void;
  /** Never the same twice, over all leaderships of this process. */
  readonly nextToken: () => number;
}

export class Planner {
  readonly #options: PlannerOptions;
  #wanted: string | null = "a new DC takes over";
  #asked: { readonly token: number; readonly trigger: string } | null = null;
  /** The scheduler failed last time, and is asked again then; null: it decided. */
  #undecidedUntilMs: number | null = null;
  #recheckAtMs: number | null = null;
  /** The first change since the scheduler was asked; null: none, or it is wanted already. */
  #changed: string | null = null;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: PlannerOptions) {
    this.#options = options;
  }

  /** Why the scheduler must run; null when it need not. */
  get wanted(): string | null {
    return this.#wanted;
  }

  /** The first reason stands until the scheduler is asked. */
  want(why: string): void {
    this.#wanted ??= why;
  }

  /**
   * The configuration was changed. `isActing`: a transition is under way. Nothing more that was
   * decided before the change may begin after it, so the change is wanted at once then.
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
    if (this.#recheckAtMs === null || wallMs < this.#recheckAtMs) return;
    this.#recheckAtMs = null;
    this.want("a rule changes with time");
  }

  /** Whether the scheduler can be asked now, if anything is to be decided. */
  isDue({ nowMs }: Time): boolean {
    return this.#wanted !== null && this.#asked === null && nowMs >= (this.#undecidedUntilMs ?? 0);
  }

  /** `transition`: the number that it will have. */
  ask({ cib, transition }: { cib: Cib; transition: number }, { nowMs, wallMs }: Time): void {
    const { emit, nextToken } = this.#options;
    const trigger = this.#wanted ?? "";
    const token = nextToken();
    this.#asked = { token, trigger };
    this.#wanted = null;
    this.#changed = null;
    this.#askedAtMs = nowMs;
    emit({ kind: "schedule", token, cib, wallMs, about: { trigger, transition } });
  }

  /** What made the DC ask; null when nobody waits for this answer any more. */
  onDecision(token: number, decision: DecisionInBrief): string | null {
    const trigger = this.#takeAnswer(token);
    if (trigger === null) return null;
    this.#undecidedUntilMs = null;
    this.#recheckAtMs = decision.graph.recheckAtMs;
    const { emit } = this.#options;
    for (const message of decision.warnings) {
      emit({ kind: "log", level: "warn", message, fields: {} });
    }
    return trigger;
  }

  /**
   * Without a decision nothing is done. Asked again after a pause; administrators are told once.
   */
  onFailure(token: number, why: string, time: Time): void {
    const trigger = this.#takeAnswer(token);
    if (trigger === null) return;
    this.want(trigger);
    const { emit, session } = this.#options;
    const message = "the scheduler gave no decision: nothing is changed until it does";
    emit({ kind: "log", level: "error", message, fields: { why } });
    if (this.#undecidedUntilMs === null) {
      const text =
        `No decision about "${trigger}": the policy failed (${why}). ` +
        "Nothing is started, stopped or moved until it can decide.";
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
