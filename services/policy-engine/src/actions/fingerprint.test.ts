import { expect, test } from "vitest";
import { fingerprintOf, requireFresh } from "./fingerprint.ts";

test("a preview is valid for five minutes, whatever the order of its parameters", () => {
  const fingerprint = fingerprintOf(new Map(Object.entries({ a: 1, b: 2 })), 1_000);
  const same = new Map(Object.entries({ b: 2, a: 1 }));
  expect(() => requireFresh(fingerprint, same, 301_000)).not.toThrow();
  expect(() => requireFresh(fingerprint, same, 301_001)).toThrow("older than 5 minutes");
  expect(() => requireFresh(fingerprint, same.set("a", 3), 1_000)).toThrow("has changed");
});
