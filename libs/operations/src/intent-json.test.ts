import { expect, test } from "vitest";
import { readIntents } from "./intent-json.ts";
import { orRefusal } from "./refusal.ts";

function ruleIntent(rule: string): object {
  return { kind: "add-constraint", type: "location", attributes: { rsc: "web" }, rules: [rule] };
}

test.each([
  [[{ kind: "explode" }], `"explode" as intents[0].kind; expected set, `],
  [[{ kind: "define", statements: [], mode: "replace" }], `"define" as intents[0].kind`],
  [[{ kind: "delete", ids: "web" }], "intents[0].ids: expected a list"],
  [[{ kind: "delete", ids: ["web"], forse: true }], "the field intents[0].forse"],
  [[{ kind: "property", settings: { a: 1 } }], "intents[0].settings.a: expected a string"],
  [[{ kind: "ban", resource: "web", node: "ash", endMs: 1e18 }], "intents[0].endMs: expected ms"],
  [[{ kind: "delete", ids: Array.from({ length: 1_000 }, () => "web") }], "more than 1000 values"],
  [[ruleIntent(`<rule>${"<rule/>".repeat(1_000)}</rule>`)], "more than 1000 values"],
  [[ruleIntent(`<rule id="${"r".repeat(9_000)}">${"<rule/>".repeat(50)}</rule>`)], "long texts"],
  [[{ kind: "delete", ids: ["x".repeat(300_000)] }], "more than 256000 characters"],
  [[null], "intents[0]: expected an object"],
])("a malformed intent is refused: %#", (intents, message) => {
  expect(orRefusal(() => readIntents(JSON.stringify(intents))).error).toMatchObject({
    code: "QUORATE_USAGE",
    message: expect.stringContaining(message),
  });
});
