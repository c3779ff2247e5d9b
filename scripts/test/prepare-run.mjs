// What every run of suites needs: a build, checkouts, and a way to be interrupted.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build, fail, projectDir } from "../setup.mjs";
import { copyCheckout } from "./checkout-copies.mjs";
import { recordDurations } from "./durations.mjs";

export const JOBS_MAX = 8;

/** @param {string} value the argument of `--jobs` @returns {number} */
export function parseJobs(value) {
  if (!/^[1-9]$/.test(value) || Number(value) > JOBS_MAX)
    fail(`--jobs expects a number from 1 to ${JOBS_MAX}, not "${value}"`);
  // Without root, all clusters share the loopback addresses of the machine
  if (value !== "1" && process.getuid?.() !== 0) fail("--jobs needs root; run without it");
  return Number(value);
}

/**
 * @param {import("./suites.mjs").Suite[]} suites @param {{ jobs: number, logDir: string }} options
 * @returns {import("./run-suites.mjs").RunOptions}
 */
export function prepareRun(suites, { jobs, logDir }) {
  // Wait for interrupted suites, because they need their checkout to clean up
  const interruption = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => interruption.abort());
  build({ quiet: true });
  // See libs/fixtures/src/build-once.ts
  const builds = mkdtempSync(join(tmpdir(), "quorate-builds-"));
  process.env.QUORATE_TEST_BUILDS = builds;
  process.on("exit", () => rmSync(builds, { recursive: true, force: true }));
  const copies = Math.min(jobs, suites.filter(({ isExclusive }) => !isExclusive).length) - 1;
  return {
    checkouts: [projectDir, ...(copies > 0 ? copyCheckout(copies) : [])],
    signal: interruption.signal,
    onResult(suite, result, output) {
      mkdirSync(logDir, { recursive: true });
      writeFileSync(join(logDir, `${suite.name}.log`), output);
      recordDurations(suite, result);
    },
  };
}
