import { expect, test } from "vitest";
import { foldText } from "./layout.ts";

test.each([
  {
    name: "leaves a short line unchanged",
    line: "  * a\t(x:y):\t Started n1",
    columns: 80,
    want: ["  * a\t(x:y):\t Started n1"],
  },
  {
    name: "indents the continuation of a bullet",
    line: "  * one two three four five",
    columns: 20,
    want: ["  * one two three", "      four five"],
  },
  {
    name: "aligns a wrapped list with its first name",
    line: "* Online: [ node1 node2 node3 ]",
    columns: 24,
    want: ["* Online: [ node1 node2", "            node3 ]"],
  },
  {
    name: "keeps a closing parenthesis with the node name",
    line: "  * Start a-resource ( node1 )",
    columns: 28,
    want: ["  * Start a-resource (", "      node1 )"],
  },
  {
    name: "wraps a warning",
    line: "  *** nothing is started",
    columns: 22,
    want: ["  *** nothing is", "      started"],
  },
  {
    name: "never wraps a command",
    line: "    quorate resource clear a-long-name",
    columns: 20,
    want: ["    quorate resource clear a-long-name"],
  },
  {
    name: "does not wrap output to a pipe",
    line: `  * ${"word ".repeat(100)}end`,
    columns: Number.POSITIVE_INFINITY,
    want: [`  * ${"word ".repeat(100)}end`],
  },
])("$name", ({ line, columns, want }) => {
  expect(foldText(line, columns).split("\n")).toStrictEqual(want);
});
