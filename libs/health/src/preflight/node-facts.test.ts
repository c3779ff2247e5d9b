import { FEATURE_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { readFacts } from "./node-facts.ts";

const least = {
  node: "a",
  version: "1.0.0",
  featureLevel: FEATURE_LEVEL,
  hostname: "a",
  upMs: 1,
  space: { path: "/data", freeBytes: null },
};

test("ignores unknown keys and treats missing lists as empty", () => {
  const facts = readFacts(JSON.stringify({ ...least, weather: "fine" }));
  expect(facts).toMatchObject({ ...least, devices: [], peers: null, problems: [] });
  expect(facts).not.toHaveProperty("weather");
});

test.each([
  "",
  "{}",
  "null",
  JSON.stringify({ ...least, upMs: "long" }),
  JSON.stringify({ ...least, devices: [{ name: 7 }] }),
  JSON.stringify({ ...least, hostname: "x".repeat(100_000) }),
])("rejects a malformed reply: %.40s", (text) => {
  expect(readFacts(text)).toBeNull();
});
