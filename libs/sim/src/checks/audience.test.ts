import { type ClusterEvent, Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { Audience } from "./audience.ts";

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

function told(...indexes: number[]): Audience {
  const audience = new Audience(new Prng(1));
  for (const index of indexes) audience.committed(event(index));
  return audience;
}

test("reports an undelivered event for each recipient that subscribes to it", () => {
  const audience = told(4);
  audience.committed(event(5, "resource.started")); // filtered out for "mail"
  audience.deliver("mail", event(4));
  expect(audience.missing).toBe("everything did not receive event 4.0 (node.lost)");
  for (const index of [4, 5]) audience.deliver("everything", event(index));
  expect(audience.missing).toBe("");
});

test("allows duplicate deliveries, but not reordering", () => {
  const audience = told(4, 5, 6);
  for (const index of [4, 5, 4, 5]) audience.deliver("mail", event(index));
  expect(() => told(4, 5).deliver("mail", event(5))).toThrow(
    "invariant 6: mail is notified of event 5.0 before 4.0",
  );
});

test("an event stays pending while its recipient is unreachable", () => {
  const audience = told(4);
  audience.fault = "away";
  const { kind } = audience.deliver("mail", event(4));
  expect([kind, audience.missing]).toEqual([
    "failed",
    "mail did not receive event 4.0 (node.lost)",
  ]);
});

test("a refused event stays pending, and later events may overtake it", () => {
  const audience = told(4, 5);
  audience.fault = "picky";
  expect(audience.deliver("mail", event(4)).kind).toBe("refused");
  audience.fault = "none";
  audience.deliver("mail", event(5));
  expect(audience.missing).toBe("mail did not receive event 4.0 (node.lost)");
  audience.deliver("mail", event(4));
  expect(audience.missing).toBe("everything did not receive event 4.0 (node.lost)");
});
