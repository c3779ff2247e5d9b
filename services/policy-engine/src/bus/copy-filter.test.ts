import { expect, test } from "vitest";
import { CopyFilter } from "./copy-filter.ts";

const CONNECTIONS = { a: {}, b: {}, c: {} };

/** Each arrival is a connection and a payload. Returns those that pass. */
function passing(arrivals: string): string {
  const filter = new CopyFilter();
  return arrivals
    .split(" ")
    .filter((arrival) => !filter.isCopy(CONNECTIONS[arrival[0]], Buffer.from(arrival.slice(1))))
    .join(" ");
}

test.each([
  { name: "one connection may repeat a message", arrivals: "a1 a1 a2 a1", want: "a1 a1 a2 a1" },
  { name: "the first copy passes", arrivals: "b1 a1 a2 c1 c2 b2", want: "b1 a2" },
  { name: "a repeated message passes once more", arrivals: "a1 b1 b1 a1", want: "a1 b1" },
  { name: "a connection takes over from a dead one", arrivals: "a1 b1 b2 b2", want: "a1 b2 b2" },
])("$name", ({ arrivals, want }) => expect(passing(arrivals)).toBe(want));

test("old payloads are forgotten", () => {
  const others = Array.from({ length: 256 }, (_, index) => `a${index + 2}`).join(" ");
  expect(passing(`a1 ${others} b1`)).toMatch(/ b1$/);
});
