import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODE_EXIT_FLAGS } from "@quorate/fixtures/installation";
import { expect, onTestFinished, test } from "vitest";

test("a test file that blocks is named, and fails the run", () => {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-stall-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const reporters = [[join(import.meta.dirname, "stall-reporter.mjs"), { limitMs: 500 }]];
  const config = `export default ${JSON.stringify({ test: { reporters } })}`;
  writeFileSync(join(cwd, "vitest.config.mjs"), config);
  const block = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)";
  writeFileSync(join(cwd, "blocked.test.mjs"), block);
  const vitest = join(import.meta.dirname, "../../node_modules/vitest/vitest.mjs");
  const options = { cwd, encoding: "utf8", timeout: 120_000 } as const;
  const { status, stdout } = spawnSync(
    process.execPath,
    [...NODE_EXIT_FLAGS, vitest, "run"],
    options,
  );
  expect(stdout).toContain("× blocked.test.mjs has not finished after 0.5 s");
  expect(status).toBe(1);
});
