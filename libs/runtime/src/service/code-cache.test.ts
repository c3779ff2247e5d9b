/** Tests that a service can use compiled code: its own, and that of Node.js's modules. */
import { spawnSync } from "node:child_process";
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

/** Prints whether V8 still accepts the code that was cached before the start, and crashes. */
const crashingService = (isRealTime: boolean): string => `
  import { execSync } from "node:child_process";
  import { writeSync } from "node:fs";
  import { cachedDataVersionTag } from "node:v8";
  import { silentLogger as log } from "../logger.ts";
  import { runUntilSignal } from "./run-until-signal.ts";
  const tag = cachedDataVersionTag();
  async function start() {
    writeSync(1, cachedDataVersionTag() === tag ? "accepted" : "rejected");
    // process.kill would write the cache first
    execSync("kill -KILL " + process.pid);
  }
  const isRealTime = ${isRealTime};
  const v8Flags = ["--no-turbofan"];
  await runUntilSignal({ log, start, v8Flags, stop: [], deadlineMs: 1, isRealTime });`;

test.each([false, true])("cached code stays valid, and is written unless real time: %s", (is) => {
  const cache = mkdtempSync(join(tmpdir(), "quorate-code-cache-"));
  onTestFinished(() => rmSync(cache, { recursive: true, force: true }));
  const args = ["--conditions=@quorate/source", "--input-type=module", "-e", crashingService(is)];
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: import.meta.dirname,
    env: { NODE_COMPILE_CACHE: cache },
    encoding: "utf8",
    timeout: 120_000,
    killSignal: "SIGKILL",
  });
  expect.soft(stdout, stderr).toBe("accepted");
  expect(globSync("*/*", { cwd: cache }).length > 0).toBe(!is);
});
