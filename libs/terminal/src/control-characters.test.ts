import { expect, test } from "vitest";
import { textOfLines, visibleLine, visibleText } from "./control-characters.ts";

test.each([
  { name: "colours", line: "\u001B[31mall is well", want: "\\u001b[31mall is well" },
  { name: "a single-character escape (CSI)", line: "\u009B2J", want: "\\u009b2J" },
  { name: "a line break", line: "a\r\nb", want: "a\\r\\nb" },
  { name: "a Unicode line separator", line: "a\u2028b", want: "a\\u2028b" },
  {
    name: "bidirectional marks",
    line: "a\u202Eb\u2066c\u200F",
    want: "a\\u202eb\\u2066c\\u200f",
  },
  { name: "delete and backspace", line: "a\u007Fb\u0008", want: "a\\u007fb\\u0008" },
  { name: "ordinary text", line: "Störung\t日本 👍 -- 50 %", want: "Störung\t日本 👍 -- 50 %" },
])("escapes only unsafe characters: $name", ({ line, want }) =>
  expect(visibleLine(line)).toBe(want),
);

test("keeps the line breaks of a text but escapes those inside a single line", () => {
  expect(visibleText("a\nb\u001B")).toBe("a\nb\\u001b");
  expect(textOfLines(["a\nb", "c"])).toBe("a\\nb\nc");
});
