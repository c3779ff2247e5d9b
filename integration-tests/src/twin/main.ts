/**
 * `npm run compare -- twin [OPTION...]`: plays scenarios on a real Pacemaker and on an installed
 * Quorate, and compares what they do. docs/internals/tests.md has the options. Needs root.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import {
  oneOf,
  orUsage,
  readToolOptions,
  usage,
  whole,
} from "../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { SIDES, type Side } from "./cluster-managers.ts";
import { KEPT_RECORDINGS, readRecording, writeRecording } from "./recording.ts";
import { report } from "./report.ts";
import { runSides } from "./run-sides.ts";
import type { Scenario } from "./scenario.ts";
import { SCENARIOS } from "./scenarios/index.ts";
import { randomScenario } from "./scenarios/random.ts";

const values = readToolOptions({
  only: { type: "string" },
  seed: { type: "string", multiple: true },
  run: { type: "string", default: "both" },
  keep: { type: "boolean", default: false },
  verbose: { type: "boolean", default: false },
  // The test suites pass `--optional`, which skips the run on a machine that cannot do it
  optional: { type: "boolean", default: false },
});
const run = oneOf("--run", values.run, [...SIDES, "both", "none"]);
const running = SIDES.filter((side) => run === side || run === "both");
const scenarios = selectScenarios();
const lastRun = (side: Side): string => join(installation.cacheDir, "twin", side);
process.exitCode = await main();

async function main(): Promise<number> {
  for (const side of running)
    for (const { name } of scenarios) rmSync(join(lastRun(side), `${name}.json`), { force: true });
  const sides = running.map((side) => ({ side, scenarios, dir: lastRun(side) }));
  if (sides.length > 0 && !(await runSides(sides))) {
    if (!values.optional) return usage("the clusters need root, and a writable cgroup2");
    process.stdout.write("Skipped: it needs root, and a writable cgroup2.\n");
    return 0;
  }
  const ofPacemaker = running.includes("pacemaker") ? lastRun("pacemaker") : KEPT_RECORDINGS;
  const pairs = scenarios.map((scenario) => ({
    scenario,
    pacemaker: readRecording(ofPacemaker, scenario),
    quorate: readRecording(lastRun("quorate"), scenario),
  }));
  for (const { scenario, pacemaker } of values.keep ? pairs : [])
    if (pacemaker !== null) writeRecording(KEPT_RECORDINGS, scenario, pacemaker);
  if (run === "pacemaker") return pairs.every(({ pacemaker }) => pacemaker !== null) ? 0 : 1;
  return report(pairs, { isVerbose: values.verbose }) ? 0 : 1;
}

function selectScenarios(): readonly Scenario[] {
  if (values.seed !== undefined)
    return values.seed.map((seed) => randomScenario(whole("--seed", seed, 1)));
  const pattern = orUsage(() => new RegExp(values.only ?? ""));
  const selected = SCENARIOS.filter(({ name }) => pattern.test(name));
  return selected.length > 0 ? selected : usage(`no scenario's name matches ${values.only}`);
}
