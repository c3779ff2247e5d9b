import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { countVitest } from "./counts.mjs";
import { checkRelease, releaseSuites, whyUnfit } from "./release-check.mjs";
import { runSuite } from "./run-suite.mjs";
import { SUITES } from "./suites.mjs";

let folder = "";
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "quorate-release-"))));
afterEach(() => rmSync(folder, { recursive: true }));

const shell = (name, script = "") => ({
  name,
  summary: "",
  command: () => ["sh", "-c", `echo ${name} >> started; ${script}`],
});
const onlyOnce = (script) => `[ -e tried ] || { touch tried; ${script}; }`;
const started = () => readFileSync(join(folder, "started"), "utf8").trim().split("\n");

async function check(required, { signal = new AbortController().signal, ...more } = {}) {
  let output = "";
  const options = {
    required,
    journalFile: join(folder, "journal.json"),
    isUnchanged: () => !existsSync(join(folder, "edited")),
    prepare: () => ({ checkouts: [folder], signal }),
    ...more,
  };
  const outcome = await checkRelease(options, (text) => (output += text));
  const rows = output.match(/^\w+ +(ok|FAILED|skipped|not run)/gm);
  return `${outcome}: ${rows.join(", ").replaceAll(/ +/g, " ")}`;
}

test("an interrupted check resumes with the suite that was running", async () => {
  const suites = [shell("a"), shell("b", onlyOnce("exec sleep 600")), shell("c")];
  const interruption = new AbortController();
  const first = check(suites, { signal: interruption.signal });
  await expect.poll(() => existsSync(join(folder, "tried"))).toBe(true);
  interruption.abort();
  expect(await first).toBe("incomplete: a ok, b not run, c not run");
  expect(await check(suites)).toBe("passed: a ok, b ok, c ok");
  expect(started()).toEqual(["a", "b", "b", "c"]);
});

test("a failure is not retried, and another seed does not hide it", async () => {
  const suites = [shell("a", onlyOnce("exit 1")), shell("b")];
  expect(await check(suites)).toBe("failed: a FAILED, b ok");
  expect(await check(suites)).toBe("failed: a FAILED, b ok");
  expect(await check(suites.slice(1))).toBe("failed: b ok, a FAILED");
});

test("an interruption does not erase a test that has already failed", async () => {
  const interruption = new AbortController();
  const suite = shell("a", "echo ' × src/a.test.ts > fences'; exec sleep 600");
  const options = { checkout: folder, signal: interruption.signal };
  const result = await runSuite(suite, () => interruption.abort(), options);
  expect(result.counts.failed).toBe(1);
});

test.each([
  { prints: "Tests  1 skipped (1)", want: "incomplete: a skipped" },
  { prints: "Skipped 0.1.0: no commit\nTests  1 passed (1)", want: "incomplete: a ok" },
])("a suite that lacked something runs again: $want", async ({ prints, want }) => {
  const script = `${onlyOnce(`echo '${prints}'; exit`)}; echo 'Tests  1 passed (1)'`;
  const suites = [{ ...shell("a", script), count: countVitest }];
  expect(await check(suites)).toBe(want);
  expect(await check(suites)).toBe("passed: a ok");
});

test.each([
  { script: "echo 'Tests  1 skipped (1)'", want: "passed: a skipped" },
  { script: "exit 1", want: "failed: a FAILED" },
])("an optional suite may be skipped, but not fail: $want", async ({ script, want }) => {
  expect(await check([{ ...shell("a", script), count: countVitest, isOptional: true }])).toBe(want);
});

test("a caller whose run would leave out cases is refused", () => {
  expect(whyUnfit({ uid: 1000, env: {} })).toContain("needs root");
  expect(whyUnfit({ uid: 0, env: { QUORATE_TEST_KIND: "loopback" } })).toContain(
    "unset QUORATE_TEST_KIND",
  );
  expect(whyUnfit({ uid: 0, env: { QUORATE_TEST_KEEP: "1" } })).toBeNull();
});

test("a part of the suites does not pass the check", async () => {
  const suites = [shell("a"), shell("b")];
  expect(await check(suites, { selected: [suites[1]] })).toBe("incomplete: a not run, b ok");
});

test("an edit of the checkout stops the check", async () => {
  const suites = [shell("a"), shell("b", "touch edited"), shell("c")];
  expect(await check(suites)).toBe("incomplete: a ok, b not run, c not run");
  expect(started()).toEqual(["a", "b"]);
});

test("three consecutive seeds run everything that --all runs", () => {
  const all = releaseSuites(SUITES, "all");
  expect(releaseSuites(SUITES, 7).length).toBeLessThan(all.length);
  expect(new Set([7, 8, 9].flatMap((seed) => releaseSuites(SUITES, seed)))).toEqual(new Set(all));
});
