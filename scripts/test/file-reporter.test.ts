import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { countVitest } from "./counts.mjs";
import { showsFailure } from "./failures.mjs";
import { runSuites } from "./run-suites.mjs";
import { summary } from "./summary.mjs";

const FILES = {
  "vitest.config.mjs": `
    import FileReporter from ${JSON.stringify(join(import.meta.dirname, "file-reporter.mjs"))};
    export default { test: { globals: true, reporters: ["default", new FileReporter()] } };`,
  "a.test.js": `
    test("wanted", () => {});
    test("other", () => {});
    // Skipped without a tape drive
    test.runIf(false)("wanted too", () => {});`,
  "b.test.js": `test.skipIf(Boolean(1))("wanted", () => {});`,
};

test("the summary says what was skipped and why, and omits unselected tests", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-reporter-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  const options = ["--root", folder, "--configLoader", "native", "-t", "wanted"];
  const suites = [{ name: "x", count: countVitest, command: () => ["vitest", "run", ...options] }];
  const text = summary(suites, await runSuites(suites, () => {}), 0);
  expect(text).toMatch(/Skipped without a tape drive:\n {2}1 in \S+a\.test\.js/);
  expect(text).toMatch(/Skipped by skipIf\(Boolean\(1\)\):\n {2}1 in \S+b\.test\.js/);
  expect(text).toContain("1 passed, 0 failed, 2 skipped");
});

test("a failed setup shows before the run ends, so an interruption cannot erase it", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-reporter-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "vitest.config.mjs"), FILES["vitest.config.mjs"]);
  const source = `beforeAll(() => { throw new Error("no cluster"); }); test("a", () => {});`;
  writeFileSync(join(folder, "a.test.js"), source);
  const command = () => ["vitest", "run", "--root", folder, "--configLoader", "native"];
  let output = "";
  await runSuites([{ name: "x", command }], (text) => (output += text));
  expect(showsFailure(output)).toBe(true);
});
