import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { linesOf } from "../conformance/compare.ts";
import { decideCase } from "../conformance/run-one-case.ts";
import { NOW } from "../conformance/generator-state.ts";
import { compareWithPacemaker } from "../conformance/compare-with-pacemaker.ts";
import { oracleIsInstalled } from "../conformance/crm-simulate-oracle.ts";

/**
 * Regression cases: random CIBs on which the scheduler once differed from Pacemaker, each reduced
 * to a minimal example.
 */
const FOLDER = join(import.meta.dirname, "../testdata/pacemaker-regressions");
const NAMES = readdirSync(FOLDER)
  .filter((file) => file.endsWith(".cib"))
  .map((file) => file.slice(0, -4));
const read = (name: string): string => readFileSync(join(FOLDER, `${name}.cib`), "utf8");

test.each(NAMES)("%s", async (name) => {
  await expect(
    `${linesOf(decideCase(read(name), { now: `@${NOW}` })).join("\n")}\n`,
  ).toMatchFileSnapshot(join(FOLDER, `${name}.lines`));
});

// Skipped without an installed crm_simulate of Pacemaker 3
describe.runIf(oracleIsInstalled())("Pacemaker gives the same result", () => {
  // Pacemaker 3 breaks the anti-colocation of the first case: see `interleaved-node-max` in
  // pacemaker-differences.md. In the second it starts nothing: see `unexpected-only` there.
  const differing = ["pairs-by-what-is-written", "active-twice-and-wanted-elsewhere"];
  test.each(NAMES.filter((name) => !differing.includes(name)))("%s", async (name) =>
    expect((await compareWithPacemaker(read(name)))?.lines).toEqual([]),
  );
});
