// Selects test suites from the command line and runs them. scripts/test.mjs starts this script with
// the project's own Node.
import { build, fail, projectDir } from "../setup.mjs";
import { affectedBy } from "./changed.mjs";
import { copyCheckout } from "./checkout-copies.mjs";
import { duration, runSuites } from "./run-suites.mjs";
import { GROUPS, SUITES, named, unit } from "./suites.mjs";
import { changedFiles, readProject } from "./working-tree.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */

const HEADINGS = {
  test: "npm test",
  ci: "npm run test:system -- ci",
  system: "npm run test:system (also runs the suites of ci)",
};

const isSystem = process.argv[2] === "--system";
const { words, jobs } = parseArguments(process.argv.slice(isSystem ? 3 : 2));
const write = (text) => void process.stdout.write(text);

if (words.some((word) => ["list", "--list", "--help", "-h"].includes(word))) {
  write(listing(["test", "ci", "system"]));
} else {
  const suites = words.length === 0 ? defaultSuites() : [...new Set(words.flatMap(suitesOf))];
  if (isSystem && words.length === 0) write(listing(["ci", "system"]));
  if (suites.length === 0) {
    write("Nothing has changed since the last commit.\n");
  } else {
    build({ quiet: true });
    const copies = Math.min(jobs, suites.length) - 1;
    const checkouts = [projectDir, ...(copies > 0 ? copyCheckout(copies) : [])];
    process.exitCode = (await runSuites(suites, write, checkouts)) ? 0 : 1;
  }
}

/** @param {string[]} args @returns {{ words: string[], jobs: number }} */
function parseArguments(args) {
  const split = args.flatMap((arg) => (arg.startsWith("--jobs=") ? arg.split("=") : [arg]));
  const index = split.indexOf("--jobs");
  if (index < 0) return { words: split, jobs: 1 };
  const value = split[index + 1] ?? "";
  if (!/^[1-8]$/.test(value)) fail(`--jobs expects a number from 1 to 8, not "${value}"`);
  // Without root, all clusters share the loopback addresses of the machine
  if (value !== "1" && process.getuid?.() !== 0) fail("--jobs needs root; run without it");
  return { words: split.toSpliced(index, 2), jobs: Number(value) };
}

/** @returns {Suite[]} */
function defaultSuites() {
  return SUITES.filter(({ tier }) => (tier === "test") !== isSystem);
}

/** @param {string} word @returns {Suite[]} */
function suitesOf(word) {
  if (word === "changed") return changedSuites();
  const suites = Object.hasOwn(GROUPS, word) ? GROUPS[word] : named(word);
  if (suites.length === 0) fail(`there is no test suite "${word}"; see npm test -- list`);
  return suites;
}

/** @returns {Suite[]} */
function changedSuites() {
  const selection = affectedBy(changedFiles(), readProject());
  const all = SUITES.filter(({ tier }) => tier === "test");
  if (selection === "all") return all;
  return all.flatMap((suite) => {
    if (suite.name !== "unit") return selection.suites.includes(suite.name) ? [suite] : [];
    if (selection.unit.length === 0) return [];
    return [{ ...unit(selection.unit), summary: selection.unit.join(" ") }];
  });
}

/** @param {Suite["tier"][]} tiers @returns {string} */
function listing(tiers) {
  const row = ({ name, seconds, needsRoot, summary }) => {
    const time = seconds === null ? "?" : duration(seconds);
    return `  ${name.padEnd(17)}${time.padStart(9)} ${needsRoot ? "*" : " "} ${summary}\n`;
  };
  const sections = tiers.map((tier) => {
    const suites = SUITES.filter((suite) => suite.tier === tier);
    return `${HEADINGS[tier]}\n${suites.map(row).join("")}\n`;
  });
  return `${sections.join("")}Durations are for two cores. * needs root.
Name suites to run only these: npm run test:system -- tutorial chaos
Other names: quick, changed (what uncommitted changes can affect), integration
Run two suites at a time (needs root): npm run test:system -- --jobs 2
`;
}
