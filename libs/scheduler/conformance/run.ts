/**
 * Runs the scheduler on the conformance kit and counts the cases that match Pacemaker.
 *
 * npm run --silent conformance -- --xml DIR --expected DIR [--out DIR] [--tier N] [--case ID]
 * [--verbose]
 *
 * `--out` receives one JSON file per case, for the kit's own compare.py. Exits with 0 if exactly
 * the cases in known-differences.ts fail. A listed case that passes must be removed from that file.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  filesIn,
  readToolOptions,
  usage,
  whole,
} from "../../../scripts/parse-dev-script-options.ts";
import { compareCase, differences, LEVELS } from "./compare.ts";
import type { ExpectedCase, Level } from "./compare.ts";
import { decideCase } from "./run-one-case.ts";
import { KNOWN_DIFFERENCES } from "./known-differences.ts";

const values = readToolOptions({
  xml: { type: "string" },
  expected: { type: "string" },
  out: { type: "string" },
  tier: { type: "string" },
  case: { type: "string" },
  verbose: { type: "boolean", default: false },
});
if (values.xml === undefined || values.expected === undefined)
  usage("--xml DIR (the test cases) and --expected DIR (Pacemaker's decisions) are required");
const xmlDir = values.xml,
  expectedDir = values.expected;
const onlyTier = values.tier === undefined ? null : whole("--tier", values.tier, 1);
if (values.out !== undefined) mkdirSync(values.out, { recursive: true });

/**
 * The kit's comparison levels: L0 is the initial state, L1 the decision, L2 the actions of the
 * graph, and L3 their order.
 */
const KIT_LEVELS = {
  L0: ["before"],
  L1: ["fencing", "plan", "after"],
  L2: ["acts"],
  L3: ["order"],
} as const satisfies Record<string, readonly Level[]>;
type KitLevel = keyof typeof KIT_LEVELS;

interface Score {
  cases: number;
  passed: number;
  readonly levels: Record<KitLevel, number>;
  readonly failed: string[];
  readonly ids: string[];
}

const scores = new Map<number, Score>();
let decideMs = 0;
for (const file of filesIn("--expected", expectedDir, ".json")) {
  const expected = JSON.parse(readFileSync(join(expectedDir, file), "utf8")) as ExpectedCase;
  const tier = expected.tier ?? 0;
  if (
    expected.error !== undefined ||
    (onlyTier !== null && tier !== onlyTier) ||
    (values.case !== undefined && expected.id !== values.case)
  )
    continue;
  runCase(expected, tier, file);
}

function runCase(expected: ExpectedCase, tier: number, file: string): void {
  const score = scores.get(tier) ?? {
    cases: 0,
    passed: 0,
    levels: { L0: 0, L1: 0, L2: 0, L3: 0 },
    failed: [],
    ids: [],
  };
  scores.set(tier, score);
  score.cases++;
  score.ids.push(expected.id);
  const started = performance.now();
  let failure: string;
  try {
    const actual = decideCase(readFileSync(join(xmlDir, `${expected.id}.xml`), "utf8"), expected);
    decideMs += performance.now() - started;
    if (values.out !== undefined)
      writeFileSync(
        join(values.out, file),
        `${JSON.stringify({ ...actual, id: expected.id, tier })}\n`,
      );
    const same = compareCase(expected, actual);
    for (const level of Object.keys(KIT_LEVELS) as KitLevel[])
      if (KIT_LEVELS[level].every((part) => same[part])) score.levels[level]++;
    failure = LEVELS.filter((level) => !same[level]).join(" ");
    if (values.verbose && failure !== "")
      for (const line of differences(expected, actual)) console.log(`  ${line}`);
  } catch (error) {
    failure = `crash: ${error instanceof Error ? (values.verbose ? error.stack : error.message) : String(error)}`;
  }
  if (failure === "") score.passed++;
  else score.failed.push(`${expected.id}: ${failure}`);
}

if (scores.size === 0) usage(`no matching case in ${expectedDir}`);
let unexpected = 0;
console.log("tier  cases  pass   L0   L1   L2   L3");
for (const [tier, score] of [...scores].toSorted(([a], [b]) => a - b)) {
  const counts = [score.cases, score.passed, ...Object.values(score.levels)].map((count, column) =>
    String(count).padStart([6, 5][column] ?? 4),
  );
  console.log(`${String(tier).padStart(4)} ${counts.join(" ")}`);
  for (const line of score.failed) {
    const cause = KNOWN_DIFFERENCES.get(line.split(":")[0] ?? "");
    if (cause === undefined) unexpected++;
    if (cause === undefined || values.tier !== undefined || values.case !== undefined)
      console.log(`  ${line}${cause === undefined ? "" : ` (known: ${cause})`}`);
  }
}
const all = [...scores.values()];
console.log(
  `${all.reduce((sum, { passed }) => sum + passed, 0)} of ${all.reduce((sum, { cases }) => sum + cases, 0)} pass; decided in ${Math.round(decideMs)} ms`,
);
const decided = new Set(all.flatMap(({ ids }) => ids));
const nowPassing = [...KNOWN_DIFFERENCES.keys()].filter(
  (id) =>
    decided.has(id) && !all.some(({ failed }) => failed.some((line) => line.startsWith(`${id}:`))),
);
if (nowPassing.length > 0)
  console.log(
    `These cases now pass; remove them from known-differences.ts: ${nowPassing.join(", ")}`,
  );
if (unexpected > 0) console.log(`${unexpected} cases differ unexpectedly`);
process.exit(unexpected > 0 || nowPassing.length > 0 ? 1 : 0);
