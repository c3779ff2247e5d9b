/**
 * A second instance of a service must exit before it opens a store, sends anything or changes a
 * file.
 */
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lockService, parseConfig, silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { programFile } from "@quorate/fixtures/program-file";

let dir: string;
beforeEach(() => void (dir = mkdtempSync(join(tmpdir(), "quorate-second-"))));
afterEach(() => rmSync(dir, { recursive: true, force: true }));

interface Ended {
  readonly code: number | null;
  readonly log: string;
}

function runProgram(name: string, file: string): Promise<Ended> {
  const main = programFile(join(import.meta.dirname, "../..", name, "src/main.ts"));
  const child = spawn(process.execPath, ["--conditions=@quorate/source", main], {
    env: {
      PATH: process.env["PATH"],
      NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
      QUORATE_CONFIG: file,
    },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let log = "";
  child.stdout.on("data", (chunk: Buffer) => void (log += chunk.toString()));
  return new Promise((resolve) => child.once("close", (code) => resolve({ code, log })));
}

test.each([
  { program: "executor", taken: "executor" },
  { program: "policy-engine", taken: "policy-engine" },
  { program: "fencing-gateway", taken: "fencing-gateway" },
  { program: "notifier", taken: "notifier" },
  { program: "node", taken: "membership" },
  { program: "node", taken: "policy-engine" },
  { program: "node", taken: "notifier" },
])("$program refuses to start while the $taken lock is held", async ({ program, taken }) => {
  mkdirSync(join(dir, "run"));
  writeFileSync(join(dir, "key"), "k".repeat(32), { mode: 0o600 });
  const file = join(dir, "quorate.yaml");
  const text = JSON.stringify({
    cluster: "t",
    node: "n1",
    nodes: [{ name: "n1", address: "127.0.0.1" }],
    nats: { servers: ["nats://127.0.0.1:1"] },
    paths: { data: join(dir, "data"), run: join(dir, "run"), keyFile: join(dir, "key") },
  });
  writeFileSync(file, text);
  const config = parseConfig({ file, text, env: {} });
  const lock = await lockService({ service: taken, config, log: silentLogger });
  const { code, log } = await runProgram(program, file);
  lock.release();
  expect(code).toBe(108);
  expect(log).toContain(
    `"code":"QUORATE_EXISTS","message":"cannot start: the ${taken} of n1 is already running: process`,
  );
  expect(readdirSync(join(dir, "run"))).toEqual([]);
  expect(readdirSync(join(dir, "data")).filter((name) => !name.endsWith(".lock"))).toEqual([]);
});
