import { expect, test } from "vitest";
import { textOfLines, visibleLine, visibleText } from "./control-characters.ts";

test.each([
  { name: "colours", line: "\u001B[31mall is well", want: "\\u001b[31mall is well" },
  { name: "an escape of one character", line: "\u009B2J", want: "\\u009b2J" },
  { name: "a line break", line: "a\r\nb", want: "a\\r\\nb" },
  { name: "a separator of lines", line: "a\u2028b", want: "a\\u2028b" },
  {
    name: "letters turned around",
    line: "a\u202Eb\u2066c\u200F",
    want: "a\\u202eb\\u2066c\\u200f",
  },
  { name: "rubbed out", line: "a\u007Fb\u0008", want: "a\\u007fb\\u0008" },
  { name: "what people write", line: "Störung\t日本 👍 -- 50 %", want: "Störung\t日本 👍 -- 50 %" },
])("shown as written: $name", ({ line, want }) => expect(visibleLine(line)).toBe(want));

test("lines of a text stay; a line break within a line does not make one", () => {
  expect(visibleText("a\nb\u001B")).toBe("a\nb\\u001b");
  expect(textOfLines(["a\nb", "c"])).toBe("a\\nb\nc");
});
