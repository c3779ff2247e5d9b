import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { parseRecipients, recipientsText } from "./recipients-document.ts";
import { reportRecipients } from "./recipient-report.ts";
import type { Route } from "./routing.ts";

const event = (index: number, type: string, data: ClusterEvent["data"] = {}): ClusterEvent => ({
  index,
  ordinal: 0,
  type,
  severity: "error",
  atMs: index * 1_000,
  node: null,
  resource: null,
  message: "",
  data,
});
const route = (name: string, match: string): Route => ({
  name,
  match: [match],
  severityMin: "info",
});

const recipients = [
  { kind: "webhook", route: route("tickets", "node.*") },
  { kind: "webhook", route: route("pager", "*") },
  { kind: "email", route: { ...route("ops/ada", "node.*"), sink: "ops" } },
];
const outbox = [
  event(1, "node.lost"),
  event(2, "notifier.delivery-failing", { recipient: "tickets", reason: "503" }),
  event(3, "notifier.recipient-ended", { recipient: "pager", reason: "410" }),
  event(4, "notifier.delivery-failing", { recipient: "ops/ada", reason: "452" }),
  event(5, "notifier.delivery-recovered", { recipient: "ops/ada" }),
  event(6, "cib.changed"),
  event(7, "node.up"),
];

test("takes the state from the latest notifier event and counts wanted events after the cursor", () => {
  const reports = reportRecipients({
    recipients,
    outbox,
    cursors: [
      { recipient: "tickets", position: { index: 1, ordinal: 0 } },
      { recipient: "pager", position: { index: 1, ordinal: 0 } },
    ],
    givenUpFor: ["tickets", "tickets", "ops"],
    silences: [],
    nowMs: 9_000,
  });
  const rows = reports.map(({ state, trouble, waiting, deadLetters }) => [
    state,
    trouble?.reason,
    trouble?.sinceMs,
    waiting,
    deadLetters,
  ]);
  expect(rows).toEqual([
    ["failing", "503", 2_000, 1, 2],
    ["ended", "410", 3_000, 0, 0],
    ["ok", undefined, undefined, 0, 1],
  ]);
});

test.each([
  { name: "that succeeded", outcome: "delivered", place: 1, want: "ok" },
  { name: "that failed", outcome: "failed", place: 3, want: "failing" },
  {
    name: "that failed, followed by a successful delivery",
    outcome: "failed",
    place: 4,
    want: "ok",
  },
])("after a test $name, the state is $want", ({ outcome, place, want }) => {
  const ended = { recipient: "tickets", outcome, reason: "401" };
  const [report] = reportRecipients({
    recipients,
    outbox: [event(2, "notifier.test-ended", ended), event(3, "cib.changed"), event(4, "node.up")],
    cursors: [{ recipient: "tickets", position: { index: place, ordinal: 0 } }],
    givenUpFor: [],
    silences: [],
    nowMs: 9_000,
  });
  expect(report?.state).toBe(want);
});

test("round-trips the recipient list and skips invalid entries", () => {
  expect(parseRecipients(recipientsText(recipients))).toEqual(recipients);
  for (const text of [null, "", "[]", "{}", '[{"kind": "email"}]']) {
    expect(parseRecipients(text)).toEqual([]);
  }
});
