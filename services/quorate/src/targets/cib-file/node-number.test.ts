import { nodeNumber } from "@quorate/ocf";
import { expect, test } from "vitest";
import { withNodeIds } from "./node-number.ts";

test.each([
  { id: "1", want: "1" },
  { id: "1084752129", want: "1084752129" },
  { id: "node1", want: "100297929040206974" },
  { id: "0", want: "935853755618645598" },
])("the number of $id is $want", ({ id, want }) => expect(nodeNumber(id)).toBe(want));

test("node numbers are distinct and fit a signed 64-bit shell integer", () => {
  const numbers = Array.from({ length: 1_000 }, (_, at) => BigInt(nodeNumber(`node${at}`)));
  expect(new Set(numbers).size).toBe(numbers.length);
  expect(numbers.every((number) => number > 0n && number < 2n ** 63n)).toBe(true);
});

test.each(["'", '"', ""])("a path may name a node by its number, quoted with %s", (quote) => {
  const path = `//node_state[@id=${quote}${nodeNumber("node1")}${quote}]/nvpair[@id='x']`;
  expect(withNodeIds(path, ["node1", "2"])).toBe("//node_state[@id='node1']/nvpair[@id='x']");
});
