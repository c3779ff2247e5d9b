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

test("one about the same goes on with the new end, so that what it held comes together", () => {
  const others = [silence("b", { nodes: ["node1"] }), silence("c", { recipients: ["pager"] })];
  const longer = silence("new", { fromMs: 1_000, untilMs: 2 * HOUR });
  const changed = withSilence([silence("a"), ...others], longer, 1_000);
  expect(changed).toEqual([silence("a", { untilMs: 2 * HOUR }), ...others]);
});

test("one that is over is kept for a day, and does not go on", () => {
  const over = silence("a");
  const fresh = silence("new", { fromMs: 2 * HOUR, untilMs: 3 * HOUR });
  expect(withSilence([over], fresh, 2 * HOUR)).toEqual([over, fresh]);
  expect(withSilence([over], fresh, 25 * HOUR)).toEqual([fresh]);
});

test("what ends early ends now", () => {
  const all = [silence("a"), silence("b"), silence("c", { untilMs: 500 })];
  const ended = endSilences(all, ({ id }) => id !== "b", 1_000);
  expect(ended.map(({ untilMs }) => untilMs)).toEqual([1_000, HOUR, 500]);
});

test("a sink has all of its recipients; the copy of all events is never silent", () => {
  const ada = { name: "ops/ada", sink: "ops" };
  expect(isSilencing(silence("a"), ada)).toBe(true);
  expect(isSilencing(silence("a", { recipients: ["ops/bob"] }), ada)).toBe(false);
  const every = silence("a", { recipients: ["*"] });
  expect(isSilencing(every, { name: "jetstream", isCopy: true })).toBe(false);
});

test("what was written is read again; what is damaged silences nobody", () => {
  const all = [silence("a", { types: ["node.*"] })];
  expect(parseSilences(silencesText(all))).toEqual(all);
  for (const text of [null, "", "{", "{}", '[1, null, {"id": "a"}]']) {
    expect(parseSilences(text)).toEqual([]);
  }
});
