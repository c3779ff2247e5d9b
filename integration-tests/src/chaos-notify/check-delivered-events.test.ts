import { expect, test } from "vitest";
import { checkArrivals } from "./check-delivered-events.ts";

/**
 * Parses a list of events: in `a1 b2`, event 1 belongs to resource a and event 2 to resource b. An
 * event's number is also its timestamp.
 */
const sent = (text: string) =>
  text
    .split(" ")
    .map((word) => ({ id: word.slice(1), resource: word[0]!, atMs: Number(word.slice(1)) }));
/** Parses a list of event ids into arrivals, in the given order. Arrival times start at 100. */
const arrived = (text: string) =>
  text.split(" ").flatMap((id, at) => (id === "" ? [] : [{ id, atMs: 100 + at }]));

const NOTHING = { missing: [], early: [], unknown: [], duplicates: 0 };

test.each([
  { name: "all in order", got: "1 2 3 4", want: {} },
  { name: "nothing", got: "", want: { missing: ["1", "2", "3", "4"] } },
  { name: "one is missing", got: "1 2 4", want: { missing: ["3"] } },
  { name: "events of different resources may be reordered", got: "2 4 1 3", want: {} },
  { name: "events of one resource must stay in order", got: "3 1 2 4", want: { early: ["3"] } },
  {
    name: "a duplicate does not count as out of order",
    got: "1 2 3 1 4 4",
    want: { duplicates: 2 },
  },
  {
    name: "a duplicate with another id is unknown",
    got: "1 2 3 4 4-x",
    want: { unknown: ["4-x"] },
  },
])("$name", ({ got, want }) => {
  expect(checkArrivals(sent("a1 b2 a3 b4"), arrived(got))).toMatchObject({ ...NOTHING, ...want });
});

test("measures the slowest event from its creation to its first arrival", () => {
  const { events, slowestMs } = checkArrivals(sent("a1 b2 a3"), arrived("1 3 3 2 2"));
  expect({ events, slowestMs }).toEqual({ events: 3, slowestMs: 103 - 2 });
});
