import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { projectDir } from "../setup.mjs";
import { countVitest } from "./counts.mjs";
import {
  discardPasses,
  judgeRelease,
  pendingSuites,
  runAndRecord,
  stalestShard,
  whyUnfit,
} from "./release-check.mjs";
import { ReleaseHistory } from "./release-history.mjs";
import { releaseReport } from "./release-report.mjs";
import { RESULTS_FILE, readResults, writeResults } from "./release-results.mjs";
import { runSuite } from "./run-suite.mjs";

const IDENTITY = ["-c", "user.name=test", "-c", "user.email=test@example.org"];

class Clone {
  constructor(name) {
    this.dir = join(folder, name);
    this.resultsFile = join(this.dir, RESULTS_FILE);
  }

  git(...args) {
    const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: "1" };
    const options = { cwd: this.dir, env, encoding: "utf8", stdio: "pipe" };
    return execFileSync("git", [...IDENTITY, ...args], options).trim();
  }

  commit(message, file, ...options) {
    if (file !== undefined) appendFileSync(join(this.dir, file), "changed\n");
    this.git("add", "--all");
    this.git("commit", "--allow-empty", "--message", message, ...options);
    return this.git("rev-parse", "HEAD");
  }

  fork() {
    this.git("clone", ".", "../other");
    return new Clone("other");
  }

  rules(required, more = {}) {
    const [history, resultsFile] = [new ReleaseHistory(this.dir), this.resultsFile];
    return { history, resultsFile, freeze, gate: [], required, catalogue: required, ...more };
  }

  status(required, more) {
    const { outcome, standings } = judgeRelease(this.rules(required, more));
    return `${outcome}: ${standings.map(({ suite, state }) => `${suite.name} ${state}`).join(", ")}`;
  }

  async check(required, { signal = new AbortController().signal, ...more } = {}) {
    const rules = this.rules(required, more);
    const options = { checkouts: [folder], signal, write: () => {} };
    await runAndRecord(pendingSuites(required, rules), rules, options);
    return this.status(required, more);
  }
}

let folder, main, freeze;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-release-"));
  main = new Clone("main");
  mkdirSync(main.dir);
  main.git("init");
  copyFileSync(join(projectDir, ".gitattributes"), join(main.dir, ".gitattributes"));
  writeResults(main.resultsFile, []);
  freeze = main.commit("Add the last feature", "code");
});
afterEach(() => rmSync(folder, { recursive: true }));

const shell = (name, script = "") => ({
  name,
  summary: "",
  seconds: 1,
  command: () => ["sh", "-c", `echo ${name} >> started; ${script}`],
});
const onlyOnce = (script) => `[ -e tried ] || { touch tried; ${script}; }`;
const started = () => readFileSync(join(folder, "started"), "utf8").trim().split("\n");
const [a, b, c] = ["a", "b", "c"].map((name) => shell(name));
const flaky = shell("flaky", onlyOnce("exit 1"));

test("an interrupted check resumes with the suite that was running", async () => {
  const suites = [a, shell("b", onlyOnce("exec sleep 600")), c];
  const interruption = new AbortController();
  const first = main.check(suites, { signal: interruption.signal });
  await expect.poll(() => existsSync(join(folder, "tried"))).toBe(true);
  interruption.abort();
  expect(await first).toBe("incomplete: a ok, b not run, c not run");
  expect(await main.check(suites)).toBe("passed: a ok, b ok, c ok");
  expect(started()).toEqual(["a", "b", "b", "c"]);
});

test("an interruption does not erase a test that has already failed", async () => {
  const interruption = new AbortController();
  const suite = shell("a", "echo ' × src/a.test.ts > fences'; exec sleep 600");
  const options = { checkout: folder, signal: interruption.signal };
  const result = await runSuite(suite, () => interruption.abort(), options);
  expect(result.counts.failed).toBe(1);
});

test.each(["--rebase", "--no-rebase"])("results of two clones merge: pull %s", async (mode) => {
  const other = main.fork();
  await main.check([a]);
  main.commit("Record a");
  for (const suite of [b, c]) {
    await other.check([suite]);
    other.commit("Record another");
  }
  expect(other.status([a, b, c])).toBe("incomplete: a not run, b ok, c ok");
  other.git("pull", mode);
  expect(other.status([a, b, c], { gate: [a, c] })).toBe("passed: a ok, b ok, c ok");
});

test("a later pass in another clone does not hide a failure", async () => {
  const other = main.fork();
  await main.check([flaky]);
  expect(await other.check([flaky])).toBe("passed: flaky ok");
  for (const clone of [main, other]) clone.commit("Record");
  other.git("pull", "--rebase");
  expect(other.status([flaky])).toBe("failed: flaky FAILED");
});

test.each([
  ["another run", () => {}],
  ["--restart", () => discardPasses(main.rules([]))],
  ["an unrelated commit", () => main.commit("Reword\n\nRetest: all", "manual")],
  ["a trailer without a change", () => main.commit("Try again\n\nRetest: flaky")],
  ["a rewritten commit", () => main.commit("Reworded\n\nRetest: flaky", undefined, "--amend")],
])("a failure outlasts %s", async (_, act) => {
  main.commit("Change", "code");
  await main.check([flaky]);
  act();
  expect(await main.check([flaky])).toBe("failed: flaky FAILED");
  expect(started()).toEqual(["flaky"]);
});

test("a fix makes the suites that it names run again", async () => {
  await main.check([flaky, a, b]);
  main.commit("Fix\n\nRetest: flaky,\n a", "code");
  expect(main.status([flaky, a, b])).toBe("incomplete: flaky outdated, a outdated, b ok");
  expect(await main.check([flaky, a, b])).toBe("passed: flaky ok, a ok, b ok");
  expect(readResults(main.resultsFile)).toHaveLength(3);
});

test("a failure of a suite that is not required counts, until it passes", async () => {
  await main.check([a, flaky]);
  expect(main.status([a])).toBe("failed: a ok, flaky FAILED");
  main.commit("Fix\n\nRetest: flaky", "code");
  expect(main.status([a], { catalogue: [a, flaky] })).toBe("incomplete: a ok, flaky outdated");
});

test("a change outdates the gate, and the suite whose test it is", async () => {
  const suites = [a, { ...b, files: ["*.test.ts"] }, c];
  await main.check(suites);
  main.commit("Add a case", "b.test.ts");
  expect(main.status(suites, { gate: [a] })).toBe("incomplete: a outdated, b outdated, c ok");
});

test("a pass without all features of the release does not count", async () => {
  await main.check([a]);
  const later = main.commit("Add a feature", "code");
  for (const commit of [later, null])
    expect(main.status([a], { freeze: commit })).toBe("incomplete: a outdated");
});

test("a pass on another branch does not count, whether or not its commit is known", async () => {
  const other = main.fork();
  other.commit("Diverge", "code");
  await other.check([a]);
  copyFileSync(other.resultsFile, main.resultsFile);
  expect(main.status([a])).toBe("incomplete: a foreign");
  main.git("fetch", other.dir);
  expect(main.status([a])).toBe("incomplete: a foreign");
});

test.each([
  { prints: "Tests  1 skipped (1)" },
  { prints: "Skipped 0.1.0: no commit\nTests  1 passed (1)" },
  { prints: "Tests  1 passed | 1 skipped (2)", allowsNoSkips: true },
])("a suite that lacked something runs again: $prints", async ({ prints, allowsNoSkips }) => {
  const script = `${onlyOnce(`echo '${prints}'; exit`)}; echo 'Tests  1 passed (1)'`;
  const suites = [{ ...shell("a", script), count: countVitest, allowsNoSkips }];
  expect(await main.check(suites)).toBe("incomplete: a skipped");
  expect(await main.check(suites)).toBe("passed: a ok");
});

test("the report names skipped tests, undeclared changes and mistyped trailers", async () => {
  const file = { file: "a.test.ts", unselected: 0, skipped: 2, reason: "without a tape drive" };
  const suites = [shell("a", `echo '${JSON.stringify(file)}' >>$QUORATE_TEST_REPORT`)];
  await main.check(suites);
  const change = main.commit("Change the product", "services");
  main.commit("Fix\n\nRetest: twin, twine", "services");
  const rules = main.rules(suites);
  const report = releaseReport(judgeRelease(rules).standings, rules);
  expect(report).toContain("Skipped without a tape drive:\n  2 in a.test.ts\n");
  expect(report).toContain(`to retest:\n  ${change.slice(0, 10)}\n`);
  expect(report).toContain("select no suite:\n  twine\n");
});

test("the next shard is the one that has waited longest", async () => {
  const next = () => stalestShard({ first: [a], second: [b] }, main.rules([a, b]));
  await main.check([a]);
  main.commit("Fix\n\nRetest: a", "code");
  expect(next()).toBe("second");
  await main.check([a, b]);
  expect(next()).toBeUndefined();
});

test.each(["<<<<<<< HEAD", "null", '{"name":"a"}'])("the line %s is refused", async (line) => {
  await main.check([a]);
  appendFileSync(main.resultsFile, line);
  expect(() => main.status([a])).toThrow("release-results.jsonl:2 is not a suite's result");
});

test("a caller whose run would leave out cases is refused", () => {
  expect(whyUnfit({ uid: 1000, env: {} })).toContain("needs root");
  expect(whyUnfit({ uid: 0, env: { QUORATE_TEST_KIND: "loopback" } })).toContain(
    "unset QUORATE_TEST_KIND",
  );
  expect(whyUnfit({ uid: 0, env: { QUORATE_TEST_KEEP: "1" } })).toBeNull();
});

test("an edit of the checkout stops the check", async () => {
  const suites = [a, shell("b", "touch main/edited"), c];
  expect(await main.check(suites)).toBe("incomplete: a ok, b not run, c not run");
  expect(started()).toEqual(["a", "b"]);
});

test("an edit of the checkout does not erase a failure", async () => {
  expect(await main.check([shell("a", "touch main/edited; exit 1")])).toBe("failed: a FAILED");
});

test("a trailer from a clone without the failed commit is no fix", async () => {
  const other = main.fork();
  other.commit("Change something else\n\nRetest: flaky", "else");
  main.commit("Break it", "code");
  await main.check([flaky]);
  main.commit("Record");
  main.git("pull", "--no-rebase", other.dir);
  expect(main.status([flaky])).toBe("failed: flaky FAILED");
});

test("a skipped run does not replace a failure, and stores no path or host", async () => {
  await main.check([flaky]);
  main.commit("Fix\n\nRetest: flaky", "code");
  await main.check([shell("flaky", "echo Skipped: no /home/x from mirror.example.org")]);
  expect(main.status([], { catalogue: [flaky] })).toBe("incomplete: flaky skipped");
  expect(readFileSync(main.resultsFile, "utf8")).toContain("Skipped: no ... from ...");
});
