import { expect, test } from "vitest";
import { quietHours, routeOf } from "./event-routing-rules.ts";

test.each([
  { text: "22:00-07:00", from: 1_320, to: 420 },
  { text: "7:30 - 12:00", from: 450, to: 720 },
  { text: "sat,sun 00:00-24:00", from: 0, to: 0, days: ["sat", "sun"] },
  { text: "Fri-Mon 18:00-24:00", from: 1_080, to: 0, days: ["fri", "sat", "sun", "mon"] },
  { text: "mon-tue,thu 12:00-13:00", from: 720, to: 780, days: ["mon", "tue", "thu"] },
])("$text", ({ text, ...want }) => expect(quietHours(text)).toEqual(want));

test("routes all matching events at once by default", () => {
  const route = { name: "ops", match: ["*"], severityMin: "info" };
  expect(routeOf({ name: "ops", match: ["*"] })).toEqual(route);
});

test("converts filters, quiet hours and limits into a route", () => {
  const quiet = { hours: ["22:00-07:00"], timeZone: "Europe/Berlin", unless: "error" } as const;
  const limit = { events: 20, minutes: 10 };
  const config = { name: "ops", match: ["*"], severity: "warning", nodes: ["a*"], quiet, limit };
  expect(routeOf({ ...config, severity: "warning" })).toEqual({
    name: "ops",
    match: ["*"],
    severityMin: "warning",
    nodes: ["a*"],
    hold: {
      quiet: [{ from: 1_320, to: 420 }],
      localTime: expect.any(Function),
      quietBelow: "error",
      limit: { events: 20, periodMs: 600_000 },
    },
  });
});
