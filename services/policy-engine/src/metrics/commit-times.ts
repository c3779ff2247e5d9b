/**
 * Measures commit latency on the leader. Does no work unless log entries are waiting to be
 * committed.
 */
import type { PersistEffect, PolicyLoopOptions } from "@quorate/policy-engine";
import type { Written } from "@quorate/core";
import type { Clock } from "@quorate/runtime";

type Stepper = NonNullable<PolicyLoopOptions["stepper"]>;
type Save = (effect: PersistEffect, written: Written) => void;

export interface CommittingEngine extends Stepper {
  readonly replica: { readonly applied: number };
  readonly raftStatus: { readonly role: string };
}

export interface CommitTimesOptions {
  readonly engine: CommittingEngine;
  readonly save: Save;
  readonly clock: Pick<Clock, "nowMs">;
  /** Called with the latency of each batch of entries. */
  readonly observe: (seconds: number) => void;
}

/** Instrumented wrappers that the loop uses in place of the engine and the store. */
export interface Measured {
  readonly stepper: Stepper;
  readonly save: Save;
}

/**
 * Maximum number of uncommitted batches to track. Further batches, which pile up while there is no
 * quorum, are not measured.
 */
const WAITING_MAX = 1_000;

export function withCommitTimes({ engine, clock, save, observe }: CommitTimesOptions): Measured {
  const waiting: { readonly index: number; readonly sinceMs: number }[] = [];

  function poll(nowMs: number): void {
    if (engine.raftStatus.role !== "leader") waiting.length = 0;
    while (waiting[0] !== undefined && waiting[0].index <= engine.replica.applied) {
      observe((nowMs - waiting.shift()!.sinceMs) / 1_000);
    }
  }

  return {
    stepper: {
      get pending() {
        return engine.pending;
      },
      step(inputs, time) {
        const effects = engine.step(inputs, time);
        if (waiting.length > 0) poll(time.nowMs);
        return effects;
      },
    },
    save(effect, written) {
      const index = effect.append.at(-1)?.index;
      const sinceMs = clock.nowMs();
      save(effect, (failure) => {
        if (failure === null && index !== undefined && waiting.length < WAITING_MAX) {
          waiting.push({ index, sinceMs });
          poll(clock.nowMs()); // a single-node cluster commits immediately
        }
        written(failure);
      });
    },
  };
}
