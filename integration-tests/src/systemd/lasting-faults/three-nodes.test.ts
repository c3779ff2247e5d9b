/**
 * The failure matrix on three machines. docs/internals/tests.md says how to select cases.
 */
import { describe } from "vitest";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { plannedCells } from "./case-plan.ts";
import { LIMIT_MS, shareLab, testCells } from "./shared-lab.ts";

describe.runIf(HAS_MACHINES)("three nodes", { timeout: LIMIT_MS }, () => {
  testCells(shareLab(3), plannedCells("three", process.env["QUORATE_TEST_VICTIMS"]));
});
