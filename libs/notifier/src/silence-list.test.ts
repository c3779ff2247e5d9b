import { expect, test } from "vitest";
import { endSilences, parseSilences, silencesText, withSilence } from "./silence-list.ts";
import { type Silence, isSilencing } from "./silence.ts";

const HOUR = 3_600_000;
const silence = (id: string, more: Partial<Silence> = {}): Silence => ({
  id,
  recipients: ["ops"],
  fromMs: 0,
  untilMs: HOUR,
  reason: "work",
  by: "root",
  ...more,
});

test("extends an active silence with the same scope, so that one summary covers both", () => {
  const others = [silence("b", { nodes: ["node1"] }), silence("c", { recipients: ["pager"] })];
  const longer = silence("new", { fromMs: 1_000, untilMs: 2 * HOUR });
  const changed = withSilence([silence("a"), ...others], longer, 1_000);
  expect(changed).toEqual([silence("a", { untilMs: 2 * HOUR }), ...others]);
});

test("keeps an expired silence for a day and does not extend it", () => {
  const over = silence("a");
  const fresh = silence("new", { fromMs: 2 * HOUR, untilMs: 3 * HOUR });
  expect(withSilence([over], fresh, 2 * HOUR)).toEqual([over, fresh]);
  expect(withSilence([over], fresh, 25 * HOUR)).toEqual([fresh]);
});

test("ends the selected active silences at the current time", () => {
  const all = [silence("a"), silence("b"), silence("c", { untilMs: 500 })];
  const ended = endSilences(all, ({ id }) => id !== "b", 1_000);
  expect(ended.map(({ untilMs }) => untilMs)).toEqual([1_000, HOUR, 500]);
});

test("silencing a sink silences all its recipients, but never the archive copy", () => {
  const ada = { name: "ops/ada", sink: "ops" };
  expect(isSilencing(silence("a"), ada)).toBe(true);
  expect(isSilencing(silence("a", { recipients: ["ops/bob"] }), ada)).toBe(false);
  const every = silence("a", { recipients: ["*"] });
  expect(isSilencing(every, { name: "jetstream", isCopy: true })).toBe(false);
});

test("round-trips silences and treats a damaged document as empty", () => {
  const all = [silence("a", { types: ["node.*"] })];
  expect(parseSilences(silencesText(all))).toEqual(all);
  for (const text of [null, "", "{", "{}", '[1, null, {"id": "a"}]']) {
    expect(parseSilences(text)).toEqual([]);
  }
});
