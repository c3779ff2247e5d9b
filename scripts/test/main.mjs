// Selects test suites from the command line and runs them. scripts/test.mjs starts this script with
// the project's own Node.
import { join } from "node:path";
import { projectDir } from "../setup.mjs";
import { affectedBy } from "./changed.mjs";
import { saveDurations, secondsOf } from "./durations.mjs";
import { parseJobs, prepareRun } from "./prepare-run.mjs";
import { runSuites } from "./run-suites.mjs";
import { GROUPS, SUITES, suitesCalled, unit } from "./suites.mjs";
import { duration, summary } from "./summary.mjs";
import { changedFiles, readProject } from "./working-tree.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */

const HEADINGS = {
  test: "npm test",
  ci: ".ci/run adds",
  system: "npm run release-check adds",
};

const isSystem = process.argv[2] === "--system";
const { words, jobs } = parseArguments(process.argv.slice(isSystem ? 3 : 2));
const write = (text) => void process.stdout.write(text);

if (words.some((word) => ["list", "--list", "--help", "-h"].includes(word))) {
  write(listing(["test", "ci", "system"]));
} else if (words.join(" ") === "save-durations") {
  write(saveDurations(SUITES.map(({ name }) => name)));
} else {
  const suites = words.length === 0 ? defaultSuites() : [...new Set(words.flatMap(suitesOf))];
  if (isSystem && words.length === 0) write(listing(["ci", "system"]));
  if (suites.length === 0) {
    write("Nothing has changed since the last commit.\n");
  } else {
    const options = prepareRun(suites, { jobs, logDir: join(projectDir, ".cache", "tests") });
    const results = await runSuites(suites, write, options);
    write(summary(suites, results, process.uptime()));
    const passed = results.filter(({ counts }) => counts.failed === 0);
    process.exitCode = passed.length === suites.length ? 0 : 1;
  }
}

/** @param {string[]} args @returns {{ words: string[], jobs: number }} */
function parseArguments(args) {
  const split = args.flatMap((arg) => (arg.startsWith("--jobs=") ? arg.split("=") : [arg]));
  const index = split.indexOf("--jobs");
  if (index < 0) return { words: split, jobs: 1 };
  return { words: split.toSpliced(index, 2), jobs: parseJobs(split[index + 1] ?? "") };
}

/** @returns {Suite[]} */
function defaultSuites() {
  return isSystem ? SUITES.filter(({ tier, partOf }) => tier !== "test" && !partOf) : GROUPS.quick;
}

/** @param {string} word @returns {Suite[]} */
function suitesOf(word) {
  return word === "changed" ? changedSuites() : suitesCalled(word);
}

/** @returns {Suite[]} */
function changedSuites() {
  const selection = affectedBy(changedFiles(), readProject());
  if (selection === "all") return GROUPS.quick;
  // A slow test runs only if it is affected by name, not as part of a package
  const files = selection.unit.filter((path) => !path.endsWith("/"));
  const filtered = (speed, filters) => (filters.length === 0 ? [] : [unit(speed, filters)]);
  return GROUPS.quick.flatMap((suite) => {
    if (suite.name !== "unit") return selection.suites.includes(suite.name) ? [suite] : [];
    return [...filtered("quick", selection.unit), ...filtered("slow", files)];
  });
}

/** @param {Suite["tier"][]} tiers @returns {string} */
function listing(tiers) {
  const row = (suite) => {
    const time = duration(secondsOf(suite)).padStart(9);
    return `  ${suite.name.padEnd(18)}${time} ${suite.needsRoot ? "*" : " "} ${suite.summary}\n`;
  };
  const sections = tiers.map((tier) => {
    const suites = SUITES.filter((suite) => suite.tier === tier);
    return `${HEADINGS[tier]}\n${suites.map(row).join("")}\n`;
  });
  return `${sections.join("")}Durations are for two cores. * needs root.
Name suites to run only these: npm test -- tutorial chaos
Other names: quick, ci, changed (what uncommitted changes can affect), integration
Run two suites at a time (needs root): npm test -- --jobs 2 ci
Sort by the times measured here: npm test -- save-durations
`;
}
