import { quietUntil } from "@quorate/notifier";
import { expect, test } from "vitest";
import { localClock } from "./local-clock.ts";

const NIGHT = { from: 22 * 60, to: 7 * 60 };
const LUNCH = { from: 12 * 60, to: 13 * 60 };
const WEEKEND = { from: 0, to: 0, days: ["sat", "sun"] };
const BERLIN = "Europe/Berlin";

/** 2027-01-04 is a Monday. */
test.each([
  { name: "before midnight", hours: [NIGHT], at: "2027-01-04T22:00:00", until: "2027-01-05T07:00" },
  { name: "after midnight", hours: [NIGHT], at: "2027-01-05T06:59:59", until: "2027-01-05T07:00" },
  { name: "at the end of the period", hours: [NIGHT], at: "2027-01-05T07:00:00", until: null },
  { name: "during the day", hours: [NIGHT], at: "2027-01-05T21:59:59", until: null },
  { name: "at noon", hours: [LUNCH], at: "2027-01-05T12:30:00", until: "2027-01-05T13:00" },
  { name: "a Saturday", hours: [WEEKEND], at: "2027-01-09T10:00:00", until: "2027-01-11T00:00" },
  {
    name: "a Friday night before a weekend",
    hours: [WEEKEND, NIGHT],
    at: "2027-01-08T23:00:00",
    until: "2027-01-11T07:00",
  },
  { name: "a Monday", hours: [WEEKEND], at: "2027-01-04T00:00:00", until: null },
  {
    name: "the morning after a day without quiet hours",
    hours: [{ ...NIGHT, days: ["sat"] as const }],
    at: "2027-01-09T03:00:00",
    until: null,
  },
  {
    name: "the morning after a day with quiet hours",
    hours: [{ ...NIGHT, days: ["sat"] as const }],
    at: "2027-01-10T03:00:00",
    until: "2027-01-10T07:00",
  },
  {
    name: "another time zone",
    zone: BERLIN,
    hours: [NIGHT],
    at: "2027-01-04T21:30:00",
    until: "2027-01-05T06:00",
  },
  {
    name: "clocks go forward",
    zone: BERLIN,
    hours: [NIGHT],
    at: "2027-03-27T22:00",
    until: "2027-03-28T05:00",
  },
  {
    name: "clocks go back",
    zone: BERLIN,
    hours: [NIGHT],
    at: "2027-10-30T22:00",
    until: "2027-10-31T06:00",
  },
  {
    name: "two overlapping periods",
    hours: [LUNCH, { ...LUNCH, from: 0, to: 23 * 60 }],
    at: "2027-01-05T12:00",
    until: "2027-01-05T23:00",
  },
])("$name: quiet until $until", ({ hours, at, until, zone = "UTC" }) => {
  const endMs = quietUntil(hours, localClock(zone), Date.parse(`${at}Z`));
  expect(endMs === null ? null : new Date(endMs).toISOString().slice(0, 16)).toBe(until);
});
