// `npm run endurance [-- --rounds N]`: cold starts with a late node, and planned restarts, under
// CPU load.
//
// `npm run endurance -- --year [--steps N] [--seed N] [--gap SECONDS] [--machines 2]`: routine
// administration and disturbances of three systemd machines, or of two in two-node mode. A restart
// of the resources may cause a client outage of up to `--gap` seconds (default: 10).
//
// `npm run endurance -- --pauses [--rounds N] [--seed N]`: random pauses and network outages that
// stay below the pause tolerance.
import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { environment, fail, projectDir } from "./setup.mjs";

const ROUND_MS_MAX = 10 * 60_000;
const STEP_MS_MAX = 15 * 60_000;
const SEEDS = 1_000_000;

const { values } = parseArgs({
  options: {
    rounds: { type: "string" },
    pauses: { type: "boolean", default: false },
    year: { type: "boolean", default: false },
    steps: { type: "string", default: "100" },
    seed: { type: "string", default: String(randomInt(SEEDS)) },
    gap: { type: "string", default: "10" },
    machines: { type: "string" },
  },
});
if (values.year && values.pauses) fail("--year and --pauses are separate runs: give one of them");
if (values.machines !== undefined && !values.year) fail("--machines applies only to --year");
values.rounds ??= values.pauses ? "50" : "20";
if (values.year) process.exit(runYear());
process.exit(values.pauses ? pauseAtRandom() : restartAgain());

function pauseAtRandom() {
  const rounds = whole("rounds", 1);
  return test("src/systemd/disturbances/long.test.ts", (rounds + 1) * ROUND_MS_MAX, {
    QUORATE_PAUSES_ROUNDS: String(rounds),
    QUORATE_PAUSES_SEED: String(whole("seed", 0)),
  });
}

function runYear() {
  const steps = whole("steps", 1);
  const { machines = "3" } = values;
  if (machines !== "2" && machines !== "3") fail(`--machines ${machines}: expected 2 or 3`);
  return test("src/systemd/year/year.test.ts", steps * STEP_MS_MAX, {
    QUORATE_YEAR_MACHINES: machines,
    QUORATE_YEAR_STEPS: String(steps),
    QUORATE_YEAR_SEED: String(whole("seed", 0)),
    QUORATE_YEAR_GAP_MS: String(whole("gap", 1) * 1_000),
  });
}

function restartAgain() {
  const rounds = whole("rounds", 1);
  return test("src/endurance.test.ts", rounds * ROUND_MS_MAX, {
    QUORATE_ENDURANCE_ROUNDS: String(rounds),
  });
}

/** @param {"rounds" | "steps" | "seed" | "gap"} option @param {number} least @returns {number} */
function whole(option, least) {
  const number = Number(values[option]);
  if (Number.isInteger(number) && number >= least) return number;
  return fail(`--${option} ${values[option]}: expected a whole number of ${least} or more`);
}

/**
 * Runs a test file and returns its exit code.
 * @param {string} file @param {number} limitMs @param {Record<string, string>} settings
 */
function test(file, limitMs, settings) {
  const run = [
    "run",
    "--silent",
    "test:integration",
    "--workspace",
    "integration-tests",
    "--",
    file,
    ...(values.pauses ? ["-t", "random pauses"] : []),
  ];
  const env = { ...environment(), ...settings, QUORATE_TEST_LIMIT_MS: String(limitMs) };
  return spawnSync("npm", run, { cwd: projectDir, stdio: "inherit", env }).status ?? 1;
}
