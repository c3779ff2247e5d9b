import { expect, test } from "vitest";
import { ServiceWatch } from "./service-watch.ts";

const UNPROMOTED = { name: "resource-unpromoted", resource: "db", node: null, id: "db", cause: "" };
const STARTING = { ...UNPROMOTED, extraMs: 200_000 };
const PLANNED = { ...UNPROMOTED, awaits: { roles: [], isPlanned: true } };

function delayAfter(...decisions) {
  const watch = new ServiceWatch();
  for (const one of decisions) watch.onDecision({ shortfalls: [one], workMs: 0 }, 0);
  return watch.findings(null, { nowMs: 0, wallMs: 0 }, { announced: [], progress: () => ({}) })[0]
    .delayMs;
}

test("a clone that has just started gets time for its first promotion", () => {
  expect(delayAfter(STARTING, UNPROMOTED)).toBeGreaterThanOrEqual(STARTING.extraMs);
});

test("that time does not delay the alarm for a later outage", () => {
  expect(delayAfter(STARTING, PLANNED, UNPROMOTED)).toBe(delayAfter(UNPROMOTED));
});
