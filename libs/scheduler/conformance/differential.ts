/**
 * Compares the scheduler with crm_simulate of Pacemaker 3 on random CIBs. Unless that is installed,
 * it is unpacked from Debian 13. `pacemaker-shell.ts` says how to use one in a container.
 *
 * - npm run compare -- differential [--seeds N] [--start S] [--features all|a,b,c] [--rounds R]
 *   [--out DIR] [--shrink]
 * - npm run compare -- differential --cibs DIR (uses the CIBs in DIR; each needs an execution-date)
 *
 * Prints the number of matches per level and the seeds that differ, and writes their CIBs to
 * `--out`. `--shrink` prints a minimal CIB for each difference. Deliberate differences are listed
 * by kind (see `deliberate-differences.ts`). Cases in which Pacemaker's graph has a cycle are
 * listed separately too, because its answer may be arbitrary. Exits with 0 if at least one case
 * was compared and no other case differs.
 *
 * `--rounds` is the number of rounds per seed. Each further round injects new faults into the CIB
 * that Pacemaker produced, so histories written by Pacemaker itself are tested too.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { provideCrmSimulate } from "../../../scripts/debian-crm-simulate.ts";
import {
  filesIn,
  orUsage,
  readToolOptions,
  usage,
  whole,
} from "../../../scripts/parse-dev-script-options.ts";
import type { Level } from "./compare.ts";
import { injectFaults } from "./inject-faults.ts";
import { generateCib, parseFeatures } from "./generate.ts";
import { compareWithPacemaker } from "./compare-with-pacemaker.ts";
import type { Verdict } from "./compare-with-pacemaker.ts";
import { whyNoPacemaker } from "./pacemaker-shell.ts";
import { shrink } from "./shrink.ts";

const STEPS = ["L0", "L1", "L2", "L3"] as const;
const STEP_LEVELS: Readonly<Record<(typeof STEPS)[number], readonly Level[]>> = {
  L0: ["before"],
  L1: ["fencing", "plan", "after"],
  L2: ["acts"],
  L3: ["order"],
};

const values = readToolOptions({
  seeds: { type: "string", default: "100" },
  start: { type: "string", default: "1" },
  features: { type: "string", default: "all" },
  rounds: { type: "string", default: "1" },
  out: { type: "string" },
  cibs: { type: "string" },
  shrink: { type: "boolean", default: false },
});
const seeds = whole("--seeds", values.seeds, 1),
  start = whole("--start", values.start, 0),
  rounds = whole("--rounds", values.rounds, 1);
const features = orUsage(() => parseFeatures(values.features));

interface Case {
  readonly name: string;
  readonly xml: string;
  /** The number of fault injection rounds that remain after the current round. */
  readonly left: number;
  readonly seed: number;
}

const tally = {
  compared: 0,
  refused: 0,
  incomplete: 0,
  crashed: 0,
  equal: { L0: 0, L1: 0, L2: 0, L3: 0 },
  through: { L0: 0, L1: 0, L2: 0, L3: 0 },
};
const differing: string[] = [],
  apart: string[] = [];
/** The names of the cases that differ deliberately, by their causes. */
const deliberate = new Map<string, string[]>();
if (values.out !== undefined) mkdirSync(values.out, { recursive: true });

function* cases(): Generator<Case> {
  if (values.cibs !== undefined) {
    for (const file of filesIn("--cibs", values.cibs, ".xml")) {
      yield {
        name: file.slice(0, -4),
        xml: readFileSync(join(values.cibs, file), "utf8"),
        left: 0,
        seed: 0,
      };
    }
    return;
  }
  for (let seed = start; seed < start + seeds; seed++) {
    yield { name: `seed ${seed}`, xml: generateCib(seed, features), left: rounds - 1, seed };
  }
}

async function work(open: Generator<Case>): Promise<void> {
  for (const first of open) {
    for (let next: Case | null = first; next !== null;) next = await compare(next);
  }
}

/**
 * Compares the scheduler with Pacemaker on one CIB. Returns the case for the next round of fault
 * injection, or null if no round follows.
 */
async function compare({ name, xml, left, seed }: Case): Promise<Case | null> {
  let verdict: Verdict | null;
  try {
    verdict = await compareWithPacemaker(xml);
  } catch (error) {
    tally.crashed++;
    report(
      differing,
      { name, xml },
      `crash: ${error instanceof Error ? error.message : String(error)}`,
    );
    return null;
  }
  if (verdict === null) {
    tally.refused++;
    return null;
  }
  const { same, wrong, causes, graphProblem, cibAfter } = verdict;
  if (graphProblem !== null) tally.incomplete++;
  count(same);
  if (causes.length > 0) {
    deliberate.getOrInsert(causes.join(" and "), []).push(name);
    save({ name, xml });
  } else if (wrong.length > 0) {
    report(
      graphProblem === "circle" ? apart : differing,
      { name, xml },
      `${wrong.join(" ")}${graphProblem === null ? "" : ` (${graphProblem})`}`,
    );
  }
  if (wrong.length > 0 && values.shrink) await showSmallest(name, xml, verdict);
  if (left === 0 || cibAfter === "") return null;
  return {
    name: `seed ${seed} round ${rounds - left + 1}`,
    xml: injectFaults(cibAfter, seed * 1000 + left),
    left: left - 1,
    seed,
  };
}

function report(list: string[], { name, xml }: Pick<Case, "name" | "xml">, what: string): void {
  list.push(`${name}: ${what}`);
  save({ name, xml });
}

function save({ name, xml }: Pick<Case, "name" | "xml">): void {
  if (values.out !== undefined)
    writeFileSync(join(values.out, `${name.replaceAll(" ", "-")}.xml`), xml);
}

/**
 * Shrinks the CIB to a minimal CIB on which the scheduler and Pacemaker still differ, and prints
 * that CIB with the diff.
 */
async function showSmallest(name: string, xml: string, verdict: Verdict): Promise<void> {
  const lines = new Set(verdict.lines);
  const small = await shrink(xml, async (smaller) => {
    const next = await compareWithPacemaker(smaller).catch(() => null);
    return (
      next !== null &&
      next.graphProblem === verdict.graphProblem &&
      next.causes.join() === verdict.causes.join() &&
      next.lines.some((line) => lines.has(line))
    );
  });
  const left = small === null ? null : await compareWithPacemaker(small);
  if (small !== null && left !== null) console.log(`${name}:\n${small}\n${left.lines.join("\n")}`);
}

function count(same: Readonly<Record<Level, boolean>>): void {
  tally.compared++;
  let sofar = true;
  for (const step of STEPS) {
    const equal = STEP_LEVELS[step].every((level) => same[level]);
    sofar &&= equal;
    if (equal) tally.equal[step]++;
    if (sofar) tally.through[step]++;
  }
}

if (process.env["QUORATE_PACEMAKER_SHELL"] === undefined && whyNoPacemaker() !== null)
  await provideCrmSimulate().catch((error: Error) =>
    usage(`cannot get crm_simulate from Debian 13: ${error.message}`),
  );
const missing = whyNoPacemaker();
if (missing !== null) usage(missing);
await work(cases());

const percent = (count: number): string =>
  tally.compared === 0 ? "-" : `${((100 * count) / tally.compared).toFixed(2)} %`;
console.log(
  `compared ${tally.compared} (Pacemaker's graph cannot complete in ${tally.incomplete}); ` +
    `rejected by Pacemaker ${tally.refused}; differing with a cyclic graph ${apart.length}; ` +
    `crashes ${tally.crashed}`,
);
console.log("level   equal            through this level");
for (const step of STEPS)
  console.log(
    `${step}      ${String(tally.equal[step]).padStart(5)} ${percent(tally.equal[step]).padStart(9)}  ${String(tally.through[step]).padStart(5)} ${percent(tally.through[step]).padStart(9)}`,
  );
for (const [kind, names] of [...deliberate].toSorted(([a], [b]) => (a < b ? -1 : 1)))
  console.log(`deliberate, ${kind}: ${names.length} (${names.join(", ")})`);
for (const [title, list] of [
  ["differing otherwise", differing],
  ["differing with a cyclic graph", apart],
] as const) {
  if (list.length > 0) console.log(`${title}:\n  ${list.toSorted(byNumber).join("\n  ")}`);
}
console.log(
  `differential: ${tally.through.L3} equal, ${[...deliberate.values()].flat().length} differ ` +
    `deliberately, ${apart.length} with a cyclic graph, ${differing.length} otherwise`,
);
// The `differing` list also contains the cases that crashed.
process.exitCode = tally.compared === 0 || differing.length > 0 ? 1 : 0;

function byNumber(a: string, b: string): number {
  return (
    Number(/\d+/.exec(a)?.[0] ?? 0) - Number(/\d+/.exec(b)?.[0] ?? 0) ||
    (a < b ? -1 : Number(a > b))
  );
}
