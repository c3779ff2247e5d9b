import { expect, test } from "vitest";
import { startPosition } from "./start-position.ts";

const OPS = { name: "ops", alias: "ops/a@x" };
const ADA = { name: "ops/a@x", sink: "ops" };
const BOB = { name: "ops/b@x", sink: "ops" };

test.each([
  { name: "a new cluster", who: OPS, kept: {}, want: 0 },
  { name: "a new sink", who: OPS, kept: { hook: 7, jetstream: 9 }, want: 9 },
  { name: "a sink that is behind", who: OPS, kept: { ops: 3, jetstream: 9 }, want: 3 },
  { name: "addresses after an upgrade", who: ADA, kept: { ops: 3, jetstream: 9 }, want: 3 },
  {
    name: "an address that is behind",
    who: BOB,
    kept: { ops: 3, "ops/a@x": 8, "ops/b@x": 3 },
    want: 3,
  },
  {
    name: "a new address in an existing sink",
    who: BOB,
    kept: { ops: 3, "ops/a@x": 8, "ops/c@x": 3 },
    want: 8,
  },
  {
    name: "an older version advanced the sink's cursor",
    who: ADA,
    kept: { ops: 9, "ops/a@x": 8 },
    want: 9,
  },
  { name: "the other address was removed", who: OPS, kept: { ops: 3, "ops/a@x": 8 }, want: 8 },
  {
    name: "another sink has the same name prefix",
    who: ADA,
    kept: { "ops2/a@x": 2, jetstream: 9 },
    want: 9,
  },
])("$name: $want", ({ who, kept, want }) => {
  const cursors = Object.entries(kept).map(([recipient, index]) => ({
    recipient,
    position: { index, ordinal: 0 },
  }));
  expect(startPosition(who, cursors).index).toBe(want);
});
