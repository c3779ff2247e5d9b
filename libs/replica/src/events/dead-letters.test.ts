/**
 * Tests dead letters (events whose delivery was abandoned), from their creation to their
 * redelivery.
 */
import { emptyCib } from "@quorate/cib";
import { DOCUMENTS_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { applyCommand } from "../apply/apply.ts";
import type { Command } from "../state/command.ts";
import { restoreReplica, stateOf } from "../state/snapshot-state.ts";
import { type Replica, createReplica } from "../state/replica.ts";

/** A replica whose `write` applies a command and returns the types of its events. */
class Log {
  readonly replica: Replica = createReplica(["n1"], emptyCib());

  constructor(level = DOCUMENTS_LEVEL) {
    this.replica.featureLevel = level;
  }

  write(command: object): string {
    const index = this.replica.applied + 1;
    const whole = { atMs: 1_000, requestId: `r${index}`, ...command } as Command;
    const { events } = applyCommand(this.replica, index, whole);
    return events.map(({ type }) => type).join(" ");
  }

  happens(type = "test.note", message = "it happened"): string {
    const about = { severity: "warning", node: "n1", resource: null, message, data: { a: "b" } };
    return this.write({ kind: "alarm", type, ...about });
  }

  givesUp(event: string, recipient = "ops", type = "test.note"): string {
    const data = { sink: recipient, recipient, event, type, failures: "1", reason: "554 no" };
    const about = { severity: "error", node: null, resource: null, message: "given up", data };
    return this.write({ kind: "alarm", type: "notifier.dead-letter", ...about });
  }

  takes(ids: readonly number[], forget = false): string {
    return this.write({ kind: "letters", ids, forget, by: "root" });
  }

  get letters(): string {
    const shown = this.replica.deadLetters.map(
      ({ id, recipient, event }) => `${id} ${recipient} ${event.index}.${event.ordinal}`,
    );
    return shown.join(", ");
  }
}

test("a dead letter is redelivered as the original event, and can fail again", () => {
  const log = new Log();
  log.happens();
  expect([log.givesUp("1.0-abc"), log.letters]).toEqual(["notifier.dead-letter", "2 ops 1.0"]);
  expect([log.takes([2, 99]), log.letters]).toEqual(["notifier.redelivery", ""]);
  const again = log.replica.outbox.at(-1);
  expect(again).toMatchObject({
    message: "event 1.0 (test.note) will be redelivered to ops, as requested by root",
    data: { sink: "ops", recipient: "ops", event: "1.0", type: "test.note", by: "root" },
    original: { index: 1, message: "it happened", data: { a: "b" } },
  });
  log.replica.outbox.splice(0, 1); // the original event is trimmed from the outbox
  expect([log.givesUp("1.0"), log.letters]).toEqual(["notifier.dead-letter", "4 ops 1.0"]);
  expect([log.takes([4], true), log.letters]).toEqual(["", ""]);
});

test("two notifiers failing the same event and recipient create one dead letter", () => {
  const log = new Log();
  log.happens();
  log.givesUp("1.0");
  log.givesUp("1.0", "tickets");
  log.givesUp("1.0");
  expect(log.letters).toBe("3 tickets 1.0, 4 ops 1.0");
});

test("an undeliverable notifier event is kept without raising another event", () => {
  const log = new Log();
  log.happens("notifier.delivery-failing");
  expect([log.givesUp("1.0"), log.letters]).toEqual(["", "2 ops 1.0"]);
  expect(log.givesUp("99.0", "ops", "notifier.dead-letter"), "of an event long gone").toBe("");
});

test("at most the newest 1000 letters and 4 MiB are kept", () => {
  const log = new Log();
  log.happens();
  for (let count = 0; count < 1_001; count += 1) log.givesUp("1.0", `r${count}`);
  expect([log.replica.deadLetters.length, log.replica.deadLetters[0]?.recipient]).toEqual([
    1_000,
    "r1",
  ]);
  log.happens("test.long", "x".repeat(1_500_000));
  const { index } = log.replica.outbox.at(-1)!;
  for (const name of ["a", "b", "c"]) log.givesUp(`${index}.0`, name);
  expect(log.replica.deadLetters.map(({ recipient }) => recipient)).toEqual(["b", "c"]);
});

test("below feature level 4 no dead letter is kept", () => {
  const log = new Log(DOCUMENTS_LEVEL - 1);
  log.happens();
  expect([log.givesUp("1.0"), log.letters]).toEqual(["notifier.dead-letter", ""]);
  expect(stateOf(log.replica)).not.toHaveProperty("deadLetters");
});

test("dead letters survive a snapshot, and an old snapshot has none", () => {
  const log = new Log();
  log.happens();
  log.givesUp("1.0");
  const state = JSON.parse(JSON.stringify(stateOf(log.replica))) as ReturnType<typeof stateOf>;
  const other = new Log();
  restoreReplica(other.replica, state);
  expect(other.letters).toBe("2 ops 1.0");
  const { deadLetters: _unknown, ...old } = state;
  restoreReplica(other.replica, old);
  expect(other.letters).toBe("");
});
