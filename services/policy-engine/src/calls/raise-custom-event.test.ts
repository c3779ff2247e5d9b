import type { RequestCommand } from "@quorate/policy-engine";
import { type RaiseAlarmRequestProto, eventSeverityToProto } from "@quorate/wire";
import { expect, test } from "vitest";
import { alarmCall } from "./raise-custom-event.ts";

/** Raises an alarm. Returns the event type written to the log, or the error. */
async function raised(given: Partial<RaiseAlarmRequestProto>): Promise<string> {
  const asked: RequestCommand[] = [];
  const call = alarmCall({
    cluster: "c",
    clock: { wallMs: () => 1_000 },
    requests: {
      async submit(make) {
        asked.push(make("r1"));
        return { index: 1, error: null, events: [] };
      },
    },
  });
  const severity = eventSeverityToProto("error");
  const request = { type: "resource.alarm", severity, message: "m", data: new Map(), ...given };
  try {
    await call(request);
  } catch (error) {
    expect(asked, "a refused alarm is not submitted").toEqual([]);
    const { code, message } = error as { code: string; message: string };
    return `${code}: ${message}`;
  }
  return asked.map((command) => (command.kind === "alarm" ? command.type : "?")).join();
}

const sink = new Map([["sink", "ops"]]);

test.each<{ name: string; given: Partial<RaiseAlarmRequestProto>; want: string | RegExp }>([
  { name: "the default type", given: {}, want: "resource.alarm" },
  { name: "a custom type", given: { type: "pvfs2.failover" }, want: "pvfs2.failover" },
  {
    name: "a reserved type",
    given: { type: "fencing.succeeded", node: "node3", data: sink },
    want: /^QUORATE_USAGE: no alarm was raised: fencing\.succeeded is reserved for the cluster/,
  },
  {
    name: "a type with a space",
    given: { type: "a b" },
    want: /^QUORATE_USAGE: .*invalid event type "a b"/,
  },
  {
    name: "a message that is too long",
    given: { message: "x".repeat(700_000) },
    want: /^QUORATE_USAGE: no alarm was raised: it has 700\d\d\d bytes; the limit is 262144$/,
  },
  {
    name: "a message that is too long once escaped as JSON",
    given: { message: "\n".repeat(200_000) },
    want: /^QUORATE_USAGE: .* it has 400\d\d\d bytes/,
  },
  {
    name: "a notifier report about a recipient",
    given: { type: "notifier.delivery-failing", data: sink },
    want: "notifier.delivery-failing",
  },
  {
    name: "a notifier type without a sink",
    given: { type: "notifier.delivery-failing" },
    want: /^QUORATE_USAGE: .* reserved for the cluster/,
  },
])("raising an alarm: $name", async ({ given, want }) => expect(await raised(given)).toMatch(want));

test("records a dead letter for a notifier event", async () => {
  const data = new Map([...sink, ["type", "notifier.delivery-failing"]]);
  const given = { type: "notifier.dead-letter", data };
  expect(await raised(given)).toBe("notifier.dead-letter");
});
