import { type ClusterEvent, Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { Recipients } from "./event-delivery.ts";

function event(index: number, type = "node.lost"): ClusterEvent {
  const what = {
    severity: "info",
    atMs: 0,
    node: null,
    resource: null,
    message: "",
    data: {},
  } as const;
  return { index, ordinal: 0, type, ...what };
}

function told(...indexes: number[]): Recipients {
  const recipients = new Recipients(new Prng(1));
  for (const index of indexes) recipients.committed(event(index));
  return recipients;
}

test("reports an undelivered event for each recipient that subscribes to it", () => {
  const recipients = told(4);
  // the "mail" recipient does not subscribe to this event
  recipients.committed(event(5, "resource.started"));
  recipients.deliver("mail", event(4));
  expect(recipients.missing).toBe("everything did not receive event 4.0 (node.lost)");
  for (const index of [4, 5]) recipients.deliver("everything", event(index));
  expect(recipients.missing).toBe("");
});

test("allows duplicate deliveries, but not reordering", () => {
  const recipients = told(4, 5, 6);
  for (const index of [4, 5, 4, 5]) recipients.deliver("mail", event(index));
  expect(() => told(4, 5).deliver("mail", event(5))).toThrow(
    "invariant 6: mail is notified of event 5.0 before 4.0",
  );
});

test("an event about another subject may overtake only for a recipient that allows it", () => {
  const recipients = told(4);
  const other = { ...event(5), node: "n2" };
  recipients.committed(other);
  expect(recipients.deliver("mail", other).kind).toBe("delivered");
  expect(() => recipients.deliver("everything", other)).toThrow("event 5.0 before 4.0");
});

test("an event stays pending while its recipient is unreachable", () => {
  const recipients = told(4);
  recipients.fault = "away";
  const { kind } = recipients.deliver("mail", event(4));
  expect([kind, recipients.missing]).toEqual([
    "failed",
    "mail did not receive event 4.0 (node.lost)",
  ]);
});

test("a refused event stays pending, and later events may overtake it", () => {
  const recipients = told(4, 5);
  recipients.fault = "picky";
  expect(recipients.deliver("mail", event(4)).kind).toBe("refused");
  recipients.fault = "none";
  recipients.deliver("mail", event(5));
  expect(recipients.missing).toBe("mail did not receive event 4.0 (node.lost)");
  recipients.deliver("mail", event(4));
  expect(recipients.missing).toBe("everything did not receive event 4.0 (node.lost)");
});
