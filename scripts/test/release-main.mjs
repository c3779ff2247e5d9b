// The command line of `npm run release-check`.
import { rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, relative } from "node:path";
import { parseArgs } from "node:util";
import { orUsage, usage, whole } from "../parse-dev-script-options.ts";
import { projectDir } from "../setup.mjs";
import { JOBS_MAX, parseJobs, prepareRun } from "./prepare-run.mjs";
import { checkRelease, releaseSuites, whyUnfit } from "./release-check.mjs";
import { SUITES, suitesCalled } from "./suites.mjs";
import { changedFiles, headCommit } from "./working-tree.mjs";

const HELP = `Usage: npm run release-check -- [OPTION...] [SUITE...]

Runs all suites on the current commit, as root. Run it again to resume.

  SUITE...   run only these now; see npm test -- list
  --all      run all repetitions, instead of a third of them
  --seed N   choose the repetitions (default: derived from the commit)
  --jobs N   suites at a time (default: the number of cores)
  --status   print the table, and run nothing
  --restart  discard all results of this commit first

Exit code: 0 passed, 1 failed, 2 incomplete.
`;
const OUTCOMES = {
  passed: { code: 0, text: "passed." },
  failed: { code: 1, text: "FAILED. Commit a fix, and check that commit." },
  incomplete: { code: 2, text: "is incomplete. To resume: npm run release-check" },
};

const write = (text) => void process.stdout.write(text);
// One suite for each core already keeps the machine busy, and more starve the clusters
const defaultJobs = process.getuid?.() === 0 ? Math.min(availableParallelism(), JOBS_MAX) : 1;
const { values, positionals } = orUsage(() =>
  parseArgs({
    allowPositionals: true,
    options: {
      all: { type: "boolean" },
      seed: { type: "string" },
      jobs: { type: "string", default: String(defaultJobs) },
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
  const commit = headCommit();
  const seed = whole("--seed", values.seed ?? `0x${commit.slice(0, 4)}`, 0);
  const required = releaseSuites(SUITES, values.all ? "all" : seed);
  const selected =
    positionals.length > 0 ? [...new Set(positionals.flatMap(suitesCalled))] : required;
  const [changed] = changedFiles();
  if (changed !== undefined && !values.status)
    usage(`${changed} differs from the last commit; commit or undo all changes first`);
  const unfit = whyUnfit({ uid: process.getuid?.(), env: process.env });
  if (unfit !== null && !values.status) usage(unfit);
  const logDir = join(projectDir, ".cache", "release-check", commit);
  if (values.restart) rmSync(logDir, { recursive: true, force: true });

  const subject = `Commit ${commit} (${values.all ? "--all" : `seed ${seed}`})`;
  write(`${subject}, logs in ${relative(projectDir, logDir)}\n`);
  const check = {
    required,
    selected: values.status ? [] : selected,
    journalFile: join(logDir, "journal.json"),
    isUnchanged: () => headCommit() === commit && changedFiles().length === 0,
    prepare: (suites) => prepareRun(suites, { jobs, logDir }),
  };
  const { code, text } = OUTCOMES[await checkRelease(check, write)];
  const omitted = SUITES.filter((suite) => suite.isRepetition && !required.includes(suite));
  if (omitted.length > 0)
    write(`Repetitions that --all adds:\n  ${omitted.map(({ name }) => name).join(", ")}\n`);
  const choice = values.all ? " -- --all" : ` -- --seed ${seed}`;
  write(`${subject} ${text}${code === OUTCOMES.incomplete.code ? choice : ""}\n`);
  return code;
}
