import { CELLS, FAULT_IDS } from "@quorate/sim";
import { expect, test } from "vitest";
import { INJECTORS, NOT_IN_THE_LAB, plannedCells } from "./case-plan.ts";

test("each fault of the matrix has either an injector or a reason why it has none", () => {
  const covered = [...Object.keys(INJECTORS), ...Object.keys(NOT_IN_THE_LAB)];
  expect(covered.toSorted()).toEqual(FAULT_IDS.toSorted());
});

test.each(["three", "two"] as const)(
  "every fault of the shape %s hits the active node",
  (shape) => {
    const cells = CELLS.filter((cell) => cell.shape === shape && cell.victim === "active");
    expect(plannedCells(shape)).toEqual(expect.arrayContaining(cells));
  },
);

test("victims can be selected, and an unknown one is refused", () => {
  const victims = plannedCells("three", "dc,standby").map(({ victim }) => victim);
  expect(new Set(victims)).toEqual(new Set(["dc", "standby"]));
  expect(() => plannedCells("three", "primary")).toThrow('unknown victim "primary"');
});
