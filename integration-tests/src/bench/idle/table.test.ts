import { expect, test } from "vitest";
import { type Column, renderTable } from "./table.ts";

function syncs(name: string, ...values: number[]): Column {
  return { name, readings: values.map((value) => ({ node: "n", figure: "syncs", value })) };
}

test("a row has medians, ranges and ratios, and a missing figure is not zero", () => {
  const others = [syncs("abc", 4, 120, 0), syncs("def", 0), syncs("Pacemaker")];
  expect(renderTable(syncs("Quorate", 1, 0, 9), others).replaceAll(/ {2,}/g, " | ")).toContain(
    "syncs | 1 (0-9) | 4 (0-120) | 0.25 | 0 | - | - | -\n",
  );
});
