/** Compares `quorate crm` with the recorded results of the real crmsh and crm_resource. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { RECORDING, cibOf } from "../crm-differential/cases.ts";
import { ourOutcome, verdictOf } from "../crm-differential/compare.ts";
import { DIFFERENCES } from "../crm-differential/differences.ts";
import { readCases } from "../pcs-differential/cases.ts";

/** The lines need about 20 s of processor time, and far longer on a busy machine. */
const TIMEOUT_MS = 900_000;

const directory = mkdtempSync(join(tmpdir(), "quorate-crm-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const cases = readCases(RECORDING);

test("the generator still draws the CIBs that were recorded", () => {
  expect(cases.length).toBeGreaterThan(1_200);
  expect(cases.filter((one) => one.cib !== cibOf(one).digest)).toEqual([]);
});

test(
  "a line ends as with the real tools, or differs deliberately",
  { timeout: TIMEOUT_MS },
  async () => {
    const found: string[] = [];
    for (const real of cases) {
      const verdict = verdictOf(real, await ourOutcome(real, directory), cases);
      if (verdict !== "same") found.push(`${verdict} [${real.batch}] ${real.text}\n`);
    }
    expect(found.filter((line) => line.startsWith("different "))).toEqual([]);
    await expect(found.toSorted().join("")).toMatchFileSnapshot(
      "../crm-differential/testdata/deliberate.txt",
    );
  },
);

test("the manual gives the reason for each deliberate difference", () => {
  const page = readFileSync(new URL("../../docs/reference/crmsh.md", import.meta.url), "utf8");
  const section = page.split("\n## ").find((one) => one.startsWith("Results that differ")) ?? "";
  const listed = [...section.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, id]) => id);
  expect(new Set(listed)).toEqual(new Set(["clone-member", ...Object.keys(DIFFERENCES)]));
});
