import { expect, test } from "vitest";
import { FlagError, parseFlags } from "./parse-flags.ts";
import { works } from "./tool.ts";

const TABLE = {
  once: works("-1, --one-shot", ""),
  inactive: works("-r, --inactive", ""),
  node: works("-N, --node=NODE", "", "-U, --uname=NODE"),
  level: works("-m, --fence-history[=LEVEL]", ""),
  help: works("-?, --help", ""),
};

test.each([
  { line: "-1r", want: "once inactive" },
  { line: "-1Nn1", want: "once node=n1" },
  { line: "-N n1 -1", want: "node=n1 once" },
  { line: "--node=n1 --node n2", want: "node=n1 node=n2" },
  { line: "-U n1 --uname=n2", want: "node=n1 node=n2" },
  { line: "-N -INFINITY", want: "node=-INFINITY" },
  { line: "--inact", want: "inactive" },
  { line: "-m -1", want: "level once" },
  { line: "-m3 -m 2 --fence-history=1", want: "level=3 level=2 level=1" },
  { line: "-? -- -1 x", want: "help | -1 x" },
  { line: "a -1 - b", want: "once | a - b" },
])("$line: $want", ({ line, want }) => {
  const { given, words } = parseFlags(TABLE, line.split(" "));
  const flags = given.all.map(({ name, value }) => (value === null ? name : `${name}=${value}`));
  expect([...flags, ...(words.length === 0 ? [] : ["|", ...words])].join(" ")).toBe(want);
});

test.each([
  { line: "--nope", message: "Unknown option --nope" },
  { line: "-1x", message: "Unknown option -x" },
  { line: "-1 -N", message: "Missing argument for -N" },
  { line: "--inactive=yes", message: "--inactive takes no value" },
])("$line: $message", ({ line, message }) => {
  expect(() => parseFlags(TABLE, line.split(" "))).toThrow(new FlagError(message));
});
