/** Runs real hooks from a temporary directory. The machine's reboot is left out. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TaskOrder } from "@quorate/policy-engine";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createMachineTasks } from "./machine-tasks.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "hooks with spaces-"));
  mkdirSync(join(dir, "hooks", "health.d"), { recursive: true, mode: 0o755 });
});
afterEach(() => {
  // The process that keeps a hook's log may still run, and would create the log again
  renameSync(dir, `${dir}.old`);
  rmSync(`${dir}.old`, { recursive: true });
});

function install(name: string, script: string): string {
  const path = join(dir, "hooks", name);
  writeFileSync(path, `#!/bin/sh\ncd "${dir}"\n${script}\n`, { mode: 0o755 });
  return path;
}

/** Each call stands for another process of the policy-engine. */
function perform(order: Partial<TaskOrder>, signal = new AbortController().signal) {
  const tasks = createMachineTasks({
    node: "n1",
    places: { directories: [join(dir, "hooks")], owner: process.getuid!() },
    paths: { run: dir, log: join(dir, "hook.log") },
    rebootFlag: join(dir, "reboot-required"),
    isSystemdUnit: false,
    machine: {
      whyNoReboot: async () => null,
      isStopping: async () => false,
      reboot: async () => {},
    },
    secrets: () => ["hunter2"],
    signal,
  });
  const defaults = { id: 1, action: "hook", hook: "mine", hookTimeoutMs: 60_000 } as const;
  return tasks.perform({
    ...defaults,
    isAfterHook: false,
    isInService: true,
    mayBegin: true,
    ...order,
  });
}

test("a failed hook is reported with its last line, without secrets", async () => {
  install("mine", "echo first; echo 'login hunter2 refused' >&2; exit 124");
  expect(await perform({})).toEqual({
    outcome: "failed",
    detail: `the hook mine on n1 exited with 124: login ******** refused (output in ${dir}/hook.log)`,
  });
});

test("the log of a hook that prints without end stays small, and has its last line", async () => {
  install("mine", "yes | head -c 30000000; wc -c < hook.log > size; echo the end; exit 1");
  expect((await perform({})).detail).toContain("exited with 1: the end");
  const { size, mode } = statSync(join(dir, "hook.log"));
  const sizeMeanwhile = Number(readFileSync(join(dir, "size"), "utf8"));
  expect(Math.max(size, sizeMeanwhile)).toBeLessThanOrEqual(9 * 2 ** 20);
  expect(mode & 0o777).toBe(0o600);
});

test("a daemon that inherits the output neither holds the hook nor loses its output", async () => {
  install("mine", "(timeout 20 sh -c 'until [ -e go ]; do sleep 0.1; done' && echo later) &");
  expect((await perform({})).outcome).toBe("ok");
  writeFileSync(join(dir, "go"), "");
  await expect.poll(() => readFileSync(join(dir, "hook.log"), "utf8")).toBe("later\n");
});

test("a hook that hangs is stopped with its children, even those that ignore SIGTERM", async () => {
  install("mine", "(trap '' TERM; exec sleep 600) & echo $! > child; wait");
  expect((await perform({ hookTimeoutMs: 2_000 })).detail).toContain("was stopped after 2 s");
  const status = `/proc/${readFileSync(join(dir, "child"), "utf8").trim()}/status`;
  const isAlive = () => existsSync(status) && !readFileSync(status, "utf8").includes("zombie");
  await expect.poll(isAlive).toBe(false);
});

test("a hook outlives the process that started it, runs once, and holds other runs", async () => {
  install("mine", "echo ran >> count; until [ -e go ]; do sleep 0.05; done");
  const exit = new AbortController();
  const first = perform({}, exit.signal);
  await expect
    .poll(() => existsSync(join(dir, "count")) && existsSync(join(dir, "hook.began")))
    .toBe(true);
  exit.abort();
  await first;
  expect((await perform({ action: "health" })).detail).toBe("an earlier hook on n1 to end");
  expect((await perform({ id: 2 })).detail).toContain("an earlier hook is still running");
  const second = perform({});
  writeFileSync(join(dir, "go"), "");
  expect([(await second).outcome, readFileSync(join(dir, "count"), "utf8")]).toEqual([
    "ok",
    "ran\n",
  ]);
});

test("a hook that may not begin does not run, and is no success", async () => {
  install("mine", "touch ran");
  expect((await perform({ mayBegin: false })).detail).toContain("ended without a result");
  expect(existsSync(join(dir, "ran"))).toBe(false);
});

test.each([
  { name: "that others may write", spoil: (path: string) => chmodSync(path, 0o775) },
  {
    name: "in a directory that others may write",
    spoil: () => chmodSync(join(dir, "hooks"), 0o777),
  },
  { name: "that is not executable", spoil: (path: string) => chmodSync(path, 0o644) },
  {
    name: "that links into a directory that others may write",
    spoil(path: string) {
      writeFileSync(join(dir, "target"), readFileSync(path), { mode: 0o755 });
      chmodSync(dir, 0o777);
      rmSync(path);
      symlinkSync(join(dir, "target"), path);
    },
  },
])("a hook $name is refused", async ({ spoil }) => {
  spoil(install("mine", "touch ran"));
  expect((await perform({})).detail).toMatch(/^on n1, the hook .* is refused/);
  expect(existsSync(join(dir, "ran"))).toBe(false);
});

test("a name from the log cannot leave the directory", async () => {
  install("../outside", "touch ran");
  expect((await perform({ hook: "../outside" })).detail).toContain("there is no hook");
});

test("health hooks hold the run, except backups and on a node that is out of service", async () => {
  install("health.d/replica.bak", "exit 1");
  const health = { action: "health", hook: "" } as const;
  expect((await perform(health)).outcome).toBe("ok");
  install("health.d/replica", "echo 12 MB behind; exit 1");
  expect(await perform(health)).toEqual({
    outcome: "no",
    detail: "the health hook replica on n1: 12 MB behind",
  });
  expect((await perform({ ...health, isInService: false })).outcome).toBe("ok");
});

test.each([
  { hook: "", needed: null, flag: false, isAfterHook: false, want: "no" },
  { hook: "", needed: null, flag: true, isAfterHook: false, want: "ok" },
  { hook: "mine", needed: null, flag: false, isAfterHook: false, want: "ok" },
  { hook: "mine", needed: null, flag: false, isAfterHook: true, want: "no" },
  { hook: "mine", needed: 0, flag: false, isAfterHook: true, want: "ok" },
  { hook: "mine", needed: 1, flag: false, isAfterHook: false, want: "no" },
  { hook: "mine", needed: 1, flag: true, isAfterHook: true, want: "ok" },
  { hook: "mine", needed: 2, flag: false, isAfterHook: false, want: "failed" },
])("is work needed: %j", async ({ needed, flag, want, ...order }) => {
  install("mine", "exit 9");
  if (needed !== null) install("mine.needed", `exit ${needed}`);
  if (flag) writeFileSync(join(dir, "reboot-required"), "");
  expect((await perform({ action: "needed", ...order })).outcome).toBe(want);
});
