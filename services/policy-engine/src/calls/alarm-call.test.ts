import type { RequestCommand } from "@quorate/policy-engine";
import { DOCUMENTS_LEVEL } from "@quorate/core";
import { type RaiseAlarmRequestProto, eventSeverityToProto } from "@quorate/wire";
import { expect, test } from "vitest";
import { alarmCall } from "./alarm-call.ts";

/** What becomes of an alarm: the type that goes to the log, or the refusal. */
async function raised(
  given: Partial<RaiseAlarmRequestProto>,
  featureLevel = DOCUMENTS_LEVEL,
): Promise<string> {
  const asked: RequestCommand[] = [];
  const call = alarmCall({
    cluster: "c",
    engine: { replica: { featureLevel } },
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
    expect(asked, "what is refused does not reach the log").toEqual([]);
    const { code, message } = error as { code: string; message: string };
    return `${code}: ${message}`;
  }
  return asked.map((command) => (command.kind === "alarm" ? command.type : "?")).join();
}

const sink = new Map([["sink", "ops"]]);

test.each<{ name: string; given: Partial<RaiseAlarmRequestProto>; want: string | RegExp }>([
  { name: "the usual one", given: {}, want: "resource.alarm" },
  { name: "a type of one's own", given: { type: "pvfs2.failover" }, want: "pvfs2.failover" },
  {
    name: "one that says that a node was fenced",
    given: { type: "fencing.succeeded", node: "node3", data: sink },
    want: /^QUORATE_USAGE: no alarm was raised: fencing\.succeeded is reserved for the cluster/,
  },
  {
    name: "a type with a space",
    given: { type: "a b" },
    want: /^QUORATE_USAGE: .*invalid event type "a b"/,
  },
  {
    name: "one that no message of the bus holds",
    given: { message: "x".repeat(700_000) },
    want: /^QUORATE_USAGE: no alarm was raised: it has 700\d\d\d bytes; 262144 is the most$/,
  },
  {
    name: "one that grows on its way: line breaks take two bytes in JSON",
    given: { message: "\n".repeat(200_000) },
    want: /^QUORATE_USAGE: .* it has 400\d\d\d bytes/,
  },
  {
    name: "what the notifier says of a recipient",
    given: { type: "notifier.delivery-failing", data: sink },
    want: "notifier.delivery-failing",
  },
  {
    name: "the same from somebody else",
    given: { type: "notifier.delivery-failing" },
    want: /^QUORATE_USAGE: .* reserved for the cluster/,
  },
])("an alarm: $name", async ({ given, want }) => expect(await raised(given)).toMatch(want));

test("that a recipient does not take news of recipients is kept, and not told in an older cluster", async () => {
  const data = new Map([...sink, ["type", "notifier.delivery-failing"]]);
  const given = { type: "notifier.dead-letter", data };
  expect([await raised(given), await raised(given, DOCUMENTS_LEVEL - 1)]).toEqual([
    "notifier.dead-letter",
    "",
  ]);
});
