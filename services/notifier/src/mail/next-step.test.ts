import { type ClusterEvent, type EventKind, eventKinds } from "@quorate/core";
import { expect, test } from "vitest";
import { composeEmail } from "./email-message.ts";

/**
 * Event types whose severity varies, and can be higher than the severity in the event catalogue.
 */
const ESCALATING = ["cluster.problem", "notifier.summary"];
const KINDS = new Map(eventKinds());
const SERIOUS = eventKinds()
  .filter(([, { severity }]) => severity === "critical" || severity === "error")
  .map(([type]) => type);

/** Composes the mail for a critical event, based on the catalogue's example for its type. */
function mailOf(type: string, change: Partial<ClusterEvent> = {}) {
  const example: Partial<EventKind["example"]> = KINDS.get(type)?.example ?? {};
  const blank = { index: 7, ordinal: 0, atMs: 0, node: null, resource: null, data: {} };
  return composeEmail(
    { ...blank, ...example, type, severity: "critical", message: "It broke", ...change },
    { cluster: "web", from: "quorate@example.org" },
  );
}

function stepOf(type: string, change: Partial<ClusterEvent> = {}): string | undefined {
  return /^Next step: (.*)$/m.exec(mailOf(type, change).text)?.[1];
}

test.each([...SERIOUS, ...ESCALATING])("the mail about %s names a command to type", (type) => {
  const step = stepOf(type) ?? "";
  const [, command] = /`(quorate [^`]+)`/.exec(step) ?? [];
  expect(command).toBeDefined();
  expect(mailOf(type).html).toContain(`<code>${command}</code>`);
  expect(step, "add advice for this type to troubleshooting-advice.ts").not.toBe(
    stepOf("custom.alarm"),
  );
});

test.each(["custom.alarm", "constructor"])("the custom type %s gets general advice", (type) => {
  expect(stepOf(type, { severity: "error" })).toContain("`quorate status -1`");
});

test.each(["info", "warning"] as const)("a mail of severity %s has no advice", (severity) => {
  const { text, html } = mailOf("cluster.problem", { severity });
  expect(text + html).not.toContain("Next step");
});

test("commands name the event's node, resource and recipient", () => {
  expect(stepOf("fencing.failed")).toContain("`quorate fence confirm node2`");
  expect(stepOf("resource.failed")).toContain("`quorate resource cleanup web-server`");
  expect(stepOf("cluster.problem", { resource: "db" })).toContain("`quorate why db`");
  expect(stepOf("notifier.delivery-failing")).toContain("notify test ops/ada@example.org`");
});

test("a failed power-on does not suggest confirming that the node is off", () => {
  expect(stepOf("fencing.failed", { data: { action: "on" } })).not.toContain("fence confirm");
});

test.each([null, "a; reboot", "$(id)", "--all", "a\nb", "<b>"])(
  "the name %j, which is not safe to paste, becomes a placeholder",
  (resource) => expect(stepOf("resource.failed", { resource })).toContain("`quorate why RESOURCE`"),
);
