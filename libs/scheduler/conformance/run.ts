/**
 * Runs the scheduler on the conformance kit and counts the cases that match Pacemaker.
 *
 * npm run compare -- conformance [--kit DIR] [--set 3.0.0|2.1.5] [--out DIR] [--tier N]
 * [--case ID] [--verbose]
 *
 * `--out` receives a folder for each set, with one JSON file per case, for the kit's compare.py.
 * Exits with 0 if exactly the cases in contradicted-cases.ts differ.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { CASE_SETS, casesIn, findKit, unpack } from "./case-sets.ts";
import type { CaseSet } from "./case-sets.ts";
import { compareCase, differences, LEVELS } from "./compare.ts";
import type { ExpectedCase } from "./compare.ts";
import { decideCase } from "./run-one-case.ts";

const values = readToolOptions({
  kit: { type: "string" },
  set: { type: "string" },
  out: { type: "string" },
  tier: { type: "string" },
  case: { type: "string" },
  verbose: { type: "boolean", default: false },
});
const onlyTier = values.tier === undefined ? null : whole("--tier", values.tier, 1);
const sets = CASE_SETS.filter(({ version }) => (values.set ?? version) === version);
if (sets.length === 0)
  usage(`--set must be ${CASE_SETS.map(({ version }) => version).join(" or ")}`);
if (sets.every((set) => findKit(set, values.kit) === null))
  usage("found no cases; get those of 3.0.0 with `npm run compare -- fetch-cases`, or use --kit");

const work = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
const total = { cases: 0, unexpected: 0 };
try {
  for (const set of sets) runSet(set);
} finally {
  rmSync(work, { recursive: true, force: true });
}
if (total.cases === 0) usage("no case matches");
process.exitCode = total.unexpected > 0 ? 1 : 0;

function runSet(set: CaseSet): void {
  const kit = findKit(set, values.kit);
  if (kit === null) {
    console.log(`Pacemaker ${set.version}: skipped, because no kit has its cases`);
    return;
  }
  const count = { cases: 0, passed: 0, contradicted: 0 };
  for (const { expected, xml } of casesIn(unpack(kit, set, work))) {
    const { id, tier } = expected;
    if ((onlyTier !== null && tier !== onlyTier) || (values.case ?? id) !== id) continue;
    const failure = runCase(set, expected, xml);
    const isListed = set.contradicted.includes(id);
    count.cases++;
    if (failure === null) count.passed++;
    if (failure !== null && isListed && !failure.startsWith("crash")) {
      count.contradicted++;
    } else if (failure !== null || isListed) {
      total.unexpected++;
      console.log(`  ${id}: ${failure ?? "passes; remove it from contradicted-cases.ts"}`);
    }
  }
  total.cases += count.cases;
  const rest = count.contradicted === 0 ? "" : `; Pacemaker 3 contradicts ${count.contradicted}`;
  console.log(`Pacemaker ${set.version}: ${count.passed} of ${count.cases} pass${rest}`);
}

/** Returns the parts of the decision that differ, or null if the case passes. */
function runCase(set: CaseSet, expected: ExpectedCase, xml: string): string | null {
  const { id, tier, now } = expected;
  try {
    const actual = decideCase(xml, { now, isOfPacemaker3: set.isOfPacemaker3 });
    if (values.out !== undefined) {
      const folder = join(values.out, set.version);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, `${id}.json`), `${JSON.stringify({ ...actual, id, tier })}\n`);
    }
    const same = compareCase(expected, actual);
    if (values.verbose)
      for (const line of differences(expected, actual)) console.log(`  ${id}: ${line}`);
    return LEVELS.filter((level) => !same[level]).join(" ") || null;
  } catch (error) {
    if (!(error instanceof Error)) return `crash: ${String(error)}`;
    return `crash: ${(values.verbose ? error.stack : null) ?? error.message}`;
  }
}
