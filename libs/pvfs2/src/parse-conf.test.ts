import { expect, test } from "vitest";
import { CONF_LENGTH_MAX, readConfText } from "./parse-conf.ts";

/** Formats each option as `section/name=value|value@line`. */
function optionsOf(text: string): string {
  const { options } = readConfText(text);
  return options
    .map(({ section, name, values, line }) => `${section.name}/${name}=${values.join("|")}@${line}`)
    .join(" ");
}

test.each([
  {
    name: "options record their section",
    text: "<Defaults>\nA 1\n</Defaults>\nB 2",
    want: "defaults/A=1@2 /B=2@4",
  },
  { name: "tabs and spaces both separate values", text: "\tA \t 1\t2  ", want: "/A=1|2@1" },
  {
    name: "accepts CRLF line endings",
    text: "<Aliases>\r\nA 1\r\n</Aliases>\r\nB 2\r\n",
    want: "aliases/A=1@2 /B=2@4",
  },
  {
    name: "section names are case-insensitive",
    text: "<DEFAULTS>\nA 1\n</defaults>\nB 2",
    want: "defaults/A=1@2 /B=2@4",
  },
  {
    name: "a byte order mark is ignored",
    text: "\uFEFF<Defaults>\nA 1\n</Defaults>",
    want: "defaults/A=1@2",
  },
  {
    name: "skips whole-line and trailing comments",
    text: "# A 1\n  # B 2\nC 3 # 4\n\nD 5",
    want: "/C=3@3 /D=5@5",
  },
  {
    name: "a word directly before a comment is dropped, as in pvfs2-server",
    text: "A 1 2#3",
    want: "/A=1@1",
  },
  {
    name: "quotes preserve spaces and #",
    text: `A "x # y" 'z "' `,
    want: `/A=x # y|z "@1`,
  },
  {
    name: "a backslash escapes the next character",
    text: String.raw`A x\ y \#`,
    want: "/A=x y|#@1",
  },
  {
    name: "a trailing backslash continues the line",
    text: "A 1 \\\n 2 \\\r\n 3\nB 4",
    want: "/A=1|2|3@1 /B=4@4",
  },
  {
    name: "two trailing backslashes do not continue the line",
    text: "A 1 \\\\\nB 2",
    want: "/A=1|\\@1 /B=2@2",
  },
  { name: "unknown options are kept", text: "Nonsense", want: "/Nonsense=@1" },
])("$name", ({ text, want }) => {
  expect(optionsOf(text)).toBe(want);
});

test.each([
  {
    name: "a section that is not closed",
    text: "A 1\n<Defaults>\nB 2",
    want: "2: <defaults> is not closed: </defaults> is missing",
  },
  {
    name: "an outer section closed before the inner one",
    text: "<Filesystem>\n<StorageHints>\n</Filesystem>",
    want: "2: <storagehints> is not closed: </storagehints> is missing",
  },
  {
    name: "an end tag without a start tag",
    text: "</Defaults>",
    want: "1: </Defaults> has no matching start tag",
  },
  {
    name: "a byte order mark before the first word",
    text: "\uFEFF<Defaults>\n</Defaults>",
    want: "1: the file begins with a byte order mark, so pvfs2-server cannot parse its first line: save it as UTF-8 without one",
  },
  {
    name: "a byte order mark before a comment does no harm",
    text: "\uFEFF# by hand\n<Defaults>\n</Defaults>",
    want: "",
  },
  {
    name: "sections nested too deeply",
    text: "<a>\n".repeat(1_000),
    want: "17: <a> is nested too deeply",
  },
  {
    name: "an oversized text",
    text: "x".repeat(CONF_LENGTH_MAX + 1),
    want: "1: the file has 1048577 characters; the limit is 1048576",
  },
])("problem: $name", ({ text, want }) => {
  const { problems } = readConfText(text);
  expect(problems.map(({ line, message }) => `${line}: ${message}`).join("\n")).toBe(want);
});

test("parses a large text of continuation lines quickly", () => {
  const { options } = readConfText("\\\n".repeat(CONF_LENGTH_MAX / 2));
  expect(options).toStrictEqual([]);
});
