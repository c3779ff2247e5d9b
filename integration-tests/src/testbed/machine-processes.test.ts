/**
 * Tests that a power cut kills every process that the test machine started, and no other process of
 * the user.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { cutPower } from "./machine-processes.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-machine-"));
const started: ChildProcess[] = [];

afterEach(() => {
  for (const child of started) child.kill("SIGKILL");
  rmSync(dir, { recursive: true, force: true });
});

function start(script: string, env: Readonly<Record<string, string>>): ChildProcess {
  const variables = { PATH: process.env["PATH"] ?? "", ...env };
  const child = spawn("sh", ["-c", script, "sh", dir], { env: variables, stdio: "ignore" });
  started.push(child);
  return child;
}

/** A zombie counts as dead, because a container may have no process that reaps it. */
function isAlive(pid: string): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "latin1"));
  } catch {
    return false;
  }
}

test("kills a service, its children and orphans of agents, but not a user's process", async () => {
  const service = start('env -i sleep 1000 & echo $! >"$1/child"; wait', { HOME: dir });
  const agent = start('setsid sleep 1000 & echo $! >"$1/orphan"', { HA_RSCTMP: `${dir}/run` });
  const user = start("sleep 1000; true", { QUORATE_SOCKET: `${dir}/run/policy-engine.sock` });
  const pid = (name: string): string => readFileSync(join(dir, name), "utf8").trim();
  await vi.waitUntil(() => agent.exitCode === 0 && pid("child") !== "");
  const pids = [String(service.pid), pid("child"), pid("orphan")];
  expect(pids.map(isAlive)).toStrictEqual([true, true, true]);

  await cutPower(dir);

  expect(pids.map(isAlive)).toStrictEqual([false, false, false]);
  expect(isAlive(String(user.pid))).toBe(true);
});
