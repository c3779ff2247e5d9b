// The command line of `npm run release-check`.
import { availableParallelism } from "node:os";
import { join, relative } from "node:path";
import { parseArgs } from "node:util";
import { oneOf, orUsage, usage, whole } from "../parse-dev-script-options.ts";
import { projectDir } from "../setup.mjs";
import { readJson } from "./json-file.mjs";
import { JOBS_MAX, parseJobs, prepareRun } from "./prepare-run.mjs";
import {
  discardPasses,
  judgeRelease,
  pendingSuites,
  runAndRecord,
  stalestShard,
  whyUnfit,
} from "./release-check.mjs";
import { ReleaseHistory } from "./release-history.mjs";
import { FEATURE_FREEZE, GATE, SHARDS, releaseSuites } from "./release-plan.mjs";
import { releaseReport } from "./release-report.mjs";
import { RESULTS_FILE } from "./release-results.mjs";
import { SUITES, suitesCalled } from "./suites.mjs";

const HELP = `Usage: npm run release-check -- [OPTION...] [SUITE...]

Runs the suites that the release still needs, as root, and records their results
in ${RESULTS_FILE}. Run it again to resume.

  SUITE...      run only these now; see npm test -- list
  --gate        run only the suites that must pass on the released tree
  --shard NAME  run only this shard; "next" is the one that has waited longest
  --status      print the table, and run nothing
  --all         also require the repetitions
  --seed N      also require a third of the repetitions, chosen by N
  --jobs N      suites at a time (default: one for every two cores)
  --restart     discard the results of this commit first, except failures

Exit code, for the whole release: 0 passed, 1 failed, 2 incomplete.
`;
const OUTCOMES = {
  passed: { code: 0, text: "passed." },
  failed: { code: 1, text: 'FAILED.\nCommit a fix with the trailer "Retest: SUITE", and resume.' },
  incomplete: { code: 2, text: "is incomplete.\nTo resume: npm run release-check" },
};

const write = (text) => void process.stdout.write(text);
// A starved cluster fails its suite, and that failure counts
const affordableJobs = Math.min(Math.max(Math.floor(availableParallelism() / 2), 1), JOBS_MAX);
const { values, positionals } = orUsage(() =>
  parseArgs({
    allowPositionals: true,
    options: {
      gate: { type: "boolean" },
      shard: { type: "string" },
      all: { type: "boolean" },
      seed: { type: "string" },
      jobs: { type: "string", default: String(process.getuid?.() === 0 ? affordableJobs : 1) },
      status: { type: "boolean" },
      restart: { type: "boolean" },
      help: { type: "boolean", short: "h" },
    },
  }),
);
if (values.help) write(HELP);
else process.exitCode = await main();

async function main() {
  const jobs = parseJobs(values.jobs);
  const seed = values.seed === undefined ? undefined : whole("--seed", values.seed, 0);
  const { version } = readJson(join(projectDir, "package.json"));
  const history = orUsage(() => new ReleaseHistory(projectDir));
  const check = {
    history,
    gate: GATE,
    freeze: FEATURE_FREEZE.version === version ? FEATURE_FREEZE.commit : null,
    required: releaseSuites(values.all ? "all" : seed),
    catalogue: SUITES,
    resultsFile: join(projectDir, RESULTS_FILE),
  };
  const selected = orUsage(() => selectSuites(check));
  if (!values.status) await runPending(selected, check, jobs);

  const { outcome, standings } = judgeRelease(check);
  write(releaseReport(standings, check));
  const [edited] = history.editedFiles();
  if (edited !== undefined) write(`Uncommitted changes, such as ${edited}, are untested.\n`);
  const isUntested = edited !== undefined && outcome === "passed";
  const { code, text } = OUTCOMES[isUntested ? "incomplete" : outcome];
  write(`The check of ${version} at commit ${history.commit} ${text}\n`);
  return code;
}

/** @param {import("./release-check.mjs").Check} check */
function selectSuites(check) {
  const { standings } = judgeRelease(check);
  const choice = oneOf("--shard", values.shard, [...Object.keys(SHARDS), "next"]);
  if (choice === null && !values.gate && positionals.length === 0)
    return standings.map(({ suite }) => suite).filter((suite) => SUITES.includes(suite));
  const shard = choice === "next" ? stalestShard(SHARDS, check) : choice;
  if (choice === "next") write(shard ? `The next shard is ${shard}.\n` : "No shard remains.\n");
  const parts = [...positionals.map(suitesCalled), SHARDS[shard] ?? [], values.gate ? GATE : []];
  return [...new Set(parts.flat())];
}

async function runPending(selected, check, jobs) {
  const [edited] = check.history.editedFiles();
  if (edited !== undefined)
    usage(`${edited} differs from the last commit; commit or undo all changes first`);
  const unfit = whyUnfit({ uid: process.getuid?.(), env: process.env });
  if (unfit !== null) usage(unfit);
  if (values.restart) discardPasses(check);
  const suites = pendingSuites(selected, check);
  if (suites.length === 0) return;
  const logDir = join(projectDir, ".cache", "release-check", check.history.commit);
  write(`Commit ${check.history.commit}, logs in ${relative(projectDir, logDir)}\n`);
  await runAndRecord(suites, check, { ...prepareRun(suites, { jobs, logDir }), write });
  write(`\nCommit ${RESULTS_FILE} to share these results.\n`);
}
