import { emptyCib } from "@quorate/cib";
import { expect, test } from "vitest";
import type { DcEffect, DecisionInBrief } from "../../io/effects.ts";
import { SchedulerTrigger } from "./scheduler-trigger.ts";

const NOTHING_TO_DO: DecisionInBrief = {
  graph: { actions: [], batchLimit: 0, recheckAtMs: null },
  assignments: [],
  actions: [],
  warnings: [],
};

/** Records each scheduler request with its time, and answers it at once. */
class Harness {
  readonly asked: string[] = [];
  readonly #schedulerTrigger: SchedulerTrigger;
  #token = 0;
  #nowMs = 0;

  constructor() {
    const emit = (effect: DcEffect): void => {
      if (effect.kind !== "schedule") return;
      this.asked.push(`${this.#nowMs} ${effect.about?.trigger}`);
    };
    this.#schedulerTrigger = new SchedulerTrigger({
      session: "s",
      emit,
      nextToken: () => ++this.#token,
    });
  }

  /** Ticks every 50 ms until `untilMs`, and runs each callback in `happens` at its time. */
  run(
    untilMs: number,
    happens: Readonly<Record<number, (schedulerTrigger: SchedulerTrigger) => void>> = {},
  ): void {
    for (; this.#nowMs <= untilMs; this.#nowMs += 10) {
      const time = { nowMs: this.#nowMs, wallMs: this.#nowMs };
      happens[this.#nowMs]?.(this.#schedulerTrigger);
      if (this.#nowMs % 50 === 0) this.#schedulerTrigger.tick(time);
      if (!this.#schedulerTrigger.isDue(time)) continue;
      this.#schedulerTrigger.ask({ cib: emptyCib(), transition: 1 }, time);
      this.#schedulerTrigger.onDecision(this.#token, NOTHING_TO_DO);
    }
  }
}

function changeAt(nowMs: number, why: string): (schedulerTrigger: SchedulerTrigger) => void {
  return (schedulerTrigger) => schedulerTrigger.onChange(why, false, { nowMs, wallMs: nowMs });
}

test("the first configuration change is scheduled at once, and rapid later ones are batched", () => {
  const harness = new Harness();
  const times = [1_000, 1_010, 1_100, 1_200, 2_000];
  harness.run(3_000, Object.fromEntries(times.map((ms) => [ms, changeAt(ms, `change ${ms}`)])));
  expect(harness.asked).toEqual([
    "0 a new DC takes over",
    "1000 change 1000",
    "1250 change 1010",
    "2000 change 2000",
  ]);
});

test("other triggers do not wait for the batch", () => {
  const harness = new Harness();
  harness.run(2_000, {
    1_000: changeAt(1_000, "a change"),
    1_010: changeAt(1_010, "another"),
    1_020: (schedulerTrigger) => schedulerTrigger.request("node2 was lost"),
  });
  expect(harness.asked).toEqual(["0 a new DC takes over", "1000 a change", "1020 node2 was lost"]);
});

test("a change during a scheduler run invalidates its decision at once", () => {
  const schedulerTrigger = new SchedulerTrigger({
    session: "s",
    emit: () => {},
    nextToken: () => 1,
  });
  const time = { nowMs: 1_000, wallMs: 1_000 };
  schedulerTrigger.ask({ cib: emptyCib(), transition: 1 }, time);
  schedulerTrigger.onChange("maintenance", false, time);
  expect(schedulerTrigger.reason).toBe("maintenance");
});

test("a confirmation does not count towards the limit on configuration changes", () => {
  const harness = new Harness();
  harness.run(2_000, {
    1_000: (schedulerTrigger) => schedulerTrigger.requestConfirmation(),
    1_010: changeAt(1_010, "a change"),
  });
  expect(harness.asked.map((line) => Number.parseInt(line))).toEqual([0, 1_000, 1_010]);
});

test("the decision after a lost node replaces a confirmation that is in progress", () => {
  let token = 0;
  const trigger = new SchedulerTrigger({ session: "s", emit: () => {}, nextToken: () => ++token });
  const time = { nowMs: 1_000, wallMs: 1_000 };
  const ask = () => trigger.ask({ cib: emptyCib(), transition: 1 }, time);
  ask();
  trigger.onDecision(1, NOTHING_TO_DO);
  trigger.requestConfirmation();
  ask();
  trigger.request("n2 was lost");
  expect(trigger.isDue(time)).toBe(true);
  ask();
  trigger.request("n3 was lost");
  expect(trigger.isDue(time)).toBe(false);
  trigger.onFailure(2, "a newer request has replaced this one", time);
  expect(trigger.hasFailed).toBe(false);
  expect(trigger.onDecision(3, NOTHING_TO_DO)).toEqual({
    trigger: "n2 was lost",
    isConfirmation: false,
  });
});
