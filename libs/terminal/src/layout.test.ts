import { expect, test } from "vitest";
import { foldText } from "./layout.ts";

test.each([
  {
    name: "what fits stays",
    line: "  * a\t(x:y):\t Started n1",
    columns: 80,
    want: ["  * a\t(x:y):\t Started n1"],
  },
  {
    name: "below the beginning of a bullet",
    line: "  * one two three four five",
    columns: 20,
    want: ["  * one two three", "      four five"],
  },
  {
    name: "below the first name of a list, whose bracket stays with a name",
    line: "* Online: [ node1 node2 node3 ]",
    columns: 24,
    want: ["* Online: [ node1 node2", "            node3 ]"],
  },
  {
    name: "a place in brackets too",
    line: "  * Start a-resource ( node1 )",
    columns: 28,
    want: ["  * Start a-resource (", "      node1 )"],
  },
  {
    name: "a warning",
    line: "  *** nothing is started",
    columns: 22,
    want: ["  *** nothing is", "      started"],
  },
  {
    name: "a command, which is there to be copied",
    line: "    quorate resource clear a-long-name",
    columns: 20,
    want: ["    quorate resource clear a-long-name"],
  },
  {
    name: "nothing in a pipe",
    line: `  * ${"word ".repeat(100)}end`,
    columns: Number.POSITIVE_INFINITY,
    want: [`  * ${"word ".repeat(100)}end`],
  },
])("$name", ({ line, columns, want }) => {
  expect(foldText(line, columns).split("\n")).toStrictEqual(want);
});
