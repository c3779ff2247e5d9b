/** Checks that docs/reference/failure-matrix.md says what the failure matrix demands. */
import { CELLS, SHAPE_IDS } from "@quorate/sim";
import { expect, test } from "vitest";
import { PAGE, TABLES, failuresPage, outcomeText } from "./failures-page.ts";
import { readText } from "./project-files.ts";

test("docs/reference/failure-matrix.md matches the output of `npm run docs`", () => {
  expect(readText(PAGE)).toBe(failuresPage());
});

test("every shape has a table", () => {
  expect(TABLES.flatMap(({ shapes }) => shapes).toSorted()).toEqual(SHAPE_IDS.toSorted());
});

test("the shapes of a table, and the victims of a column, have the same outcomes", () => {
  for (const cell of CELLS.filter(({ victim }) => victim !== "witness")) {
    const { shapes, columns } = TABLES.find((table) => table.shapes.includes(cell.shape))!;
    const [, victims] = columns.find(([, some]) => some.includes(cell.victim))!;
    const shown = { ...cell, shape: shapes[0]!, victim: victims[0]! };
    expect(outcomeText(cell), JSON.stringify(cell)).toBe(outcomeText(shown));
  }
});
