import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { countComparedCibs, countSeeds, countVitest } from "./counts.mjs";
import { runSuites } from "./run-suites.mjs";
import { summary } from "./summary.mjs";

function suite(name, { prints = "", code = 0, count }) {
  const script = `console.log(${JSON.stringify(prints)}); process.exit(${code})`;
  return { name, summary: "", count, command: () => [process.execPath, "-e", script] };
}

async function run(...suites) {
  const results = await runSuites(suites, () => {});
  return {
    hasPassed: results.every(({ failure }) => failure === undefined),
    closing: summary(suites, results, 0).trimEnd().split("\n").at(-1),
  };
}

test("the closing line counts the passed tests of a suite that failed", async () => {
  const prints = "      Tests  1 failed | 8999 passed | 3 skipped (9003)";
  expect(
    await run(
      suite("unit", { prints, code: 1, count: countVitest }),
      suite("simulation", { prints: "40 seeds, 0 with a violation, 9 s", count: countSeeds }),
      suite("lint", {}),
    ),
  ).toEqual({ hasPassed: false, closing: "9040 passed, 1 failed, 3 skipped" });
});

test("a random CIB that differs deliberately counts as passed", async () => {
  const prints =
    "differential: 190 equal, 7 differ deliberately, 1 with a cyclic graph, 2 otherwise";
  expect(await run(suite("fresh-cibs", { prints, code: 1, count: countComparedCibs }))).toEqual({
    hasPassed: false,
    closing: "197 passed, 2 failed, 1 skipped",
  });
});

test("the runs of vitest in one suite are added up", async () => {
  const prints = "      Tests  2 passed (2)\n      Tests  \u001b[32m3 passed\u001b[39m (3)";
  expect(await run(suite("upgrade", { prints, count: countVitest }))).toEqual({
    hasPassed: true,
    closing: "5 passed, 0 failed, 0 skipped",
  });
});

test.each([
  { name: "a static check", failing: suite("lint", { code: 1 }) },
  { name: "a crash before any test", failing: suite("unit", { code: 1, count: countVitest }) },
  { name: "an outdated test name", failing: { ...suite("x", { count: countVitest }), only: "y" } },
  { name: "a missing program", failing: { name: "x", command: () => ["no-such-program"] } },
])("$name counts as one failure", async ({ failing }) => {
  expect(await run(failing)).toEqual({
    hasPassed: false,
    closing: "0 passed, 1 failed, 0 skipped",
  });
});

test("a suite can run beside an earlier one", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-suites-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "started");
  const shell = (name, script) => ({ name, summary: "", command: () => ["sh", "-c", script] });
  const first = shell("first", `timeout 60 sh -c 'until [ -e ${file} ]; do sleep 0.05; done'`);
  const second = { ...shell("second", `echo early; touch ${file}; exit 1`), startsWith: "first" };
  let output = "";
  await runSuites([first, second], (text) => (output += text));
  expect(output).toContain("== first: ok");
  expect(output).toContain("== output of second\nearly\n== second: FAILED");
});

test("with two checkouts, two suites run at once, and an exclusive suite runs first", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-suites-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const checkouts = ["a", "b"].map((name) => join(folder, name));
  for (const checkout of checkouts) mkdirSync(checkout);
  const shell = (name, script) => ({ name, summary: "", command: () => ["sh", "-c", script] });
  const meet = (other) =>
    `touch started; timeout 60 sh -c 'until [ -e ../${other}/started ]; do sleep 0.05; done'`;
  const suites = [
    { ...shell("alone", "test ! -e ../a/started -a ! -e ../b/started"), isExclusive: true },
    shell("first", meet("b")),
    shell("second", `${meet("a")} && echo reason; exit 1`),
  ];
  let output = "";
  const results = await runSuites(suites, (text) => (output += text), { checkouts });
  expect(output).toContain("== output of second\nreason\n== second: FAILED");
  expect(summary(suites, results, 0)).toMatch(/^alone +ok.*\nfirst +ok.*\nsecond +FAILED/m);
});
