import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createLogger, processStartTime } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type ProgramCall, ProgramRunner } from "./program-runner.ts";
import { findSystemUser } from "./system-user.ts";

let dir: string;
let logged: string[];
let runs: ProgramRunner;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-programs-"));
  logged = [];
  const destination = { write: (line: string) => void logged.push(line) };
  runs = new ProgramRunner(
    createLogger({ service: "notifier", node: "n", level: "debug", destination }),
  );
});
afterEach(() => {
  runs.close();
  rmSync(dir, { recursive: true, force: true });
});

const program = (text: string, mode = 0o755): string => {
  const file = join(dir, "program");
  writeFileSync(file, `#!/bin/sh\n${text}\n`);
  chmodSync(file, mode);
  return file;
};
const call = (command: string, more: Partial<ProgramCall> = {}): ProgramCall => ({
  command,
  args: [],
  env: { PATH: "/usr/bin:/bin", OUT: join(dir, "out") },
  timeoutMs: 100_000,
  user: null,
  secrets: [],
  ...more,
});
const out = (): string => readFileSync(join(dir, "out"), "utf8");

test("passes the arguments, environment and input, and none of the notifier's environment", async () => {
  const text = `{ echo "$@"; cat; echo; env | grep -v '^\\(_\\|PWD\\)=' | sort; } > "$OUT"`;
  const stdin = `{"a":"%s \\n 'x' $(id)"}`;
  const args = ["--msg", "a b"];
  const one = call(program(text), { args, stdin });
  expect(await runs.run(one)).toEqual({ kind: "delivered" });
  const { PATH, OUT } = one.env;
  expect(out()).toBe(`--msg a b\n${stdin}\nOUT=${OUT}\nPATH=${PATH}\n`);
});

test.each([
  {
    name: "a non-zero exit code",
    text: "exit 3",
    want: { kind: "failed", reason: /exited with code 3$/ },
  },
  {
    name: "a signal",
    text: "kill -TERM $$",
    want: { kind: "failed", reason: /was killed by SIGTERM$/ },
  },
  {
    name: "a non-executable file",
    text: "",
    mode: 0o644,
    want: { kind: "misconfigured", reason: /is not executable$/ },
  },
])("reports $name as an error", async ({ text, mode, want }) => {
  const outcome = await runs.run(call(program(text, mode)));
  expect(outcome).toEqual({ ...want, reason: expect.stringMatching(want.reason) });
});

test("reports a missing file, a directory and a relative path as misconfigurations", async () => {
  const reasons = [join(dir, "none"), dir, "mail.sh"].map((one) => runs.run(call(one)));
  expect(await Promise.all(reasons)).toEqual([
    { kind: "misconfigured", reason: `${dir}/none does not exist on this node` },
    { kind: "misconfigured", reason: `${dir} is not a regular file` },
    { kind: "misconfigured", reason: "mail.sh is not an absolute path" },
  ]);
});

test("kills the program's whole process group at its timeout", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const one = call(program(`sleep 60 & echo $! > "$OUT"; wait`), { timeoutMs: 1_500 });
  const outcome = runs.run(one);
  while (!existsSync(join(dir, "out")) || out() === "") await sleep(10);
  vi.advanceTimersByTime(1_500);
  expect(await outcome).toEqual({ kind: "failed", reason: "the program timed out after 1500 ms" });
  expect(processStartTime(Number(out()))).toBeNull();
});

test("runs at most 16 programs at once and queues the rest", async () => {
  const text = `echo + >> "$OUT"; while [ ! -e "$OUT.go" ]; do sleep 0.05; done; echo - >> "$OUT"`;
  const one = call(program(text));
  const all = Array.from({ length: 20 }, () => runs.run(one));
  await vi.waitFor(() => expect(out()).toBe("+\n".repeat(16)), 60_000);
  writeFileSync(join(dir, "out.go"), "");
  await Promise.all(all);
  const most = out()
    .trim()
    .split("\n")
    .reduce(
      ({ now, max }, sign) => {
        const next = now + (sign === "+" ? 1 : -1);
        return { now: next, max: Math.max(max, next) };
      },
      { now: 0, max: 0 },
    );
  expect(most).toEqual({ now: 0, max: 16 });
});

test("logs the program's output at debug level, without secrets", async () => {
  await runs.run(call(program("echo sent to ada with s3cret-word"), { secrets: ["s3cret-word"] }));
  const line = logged.find((one) => one.includes("sent to ada"));
  expect(line).toContain('"output":"sent to ada with [redacted]"');
  expect(line).toContain('"level":"debug"');
});

// Skipped without root
test.skipIf(process.getuid?.() !== 0)("runs a program as another user", async () => {
  const user = await findSystemUser("nobody");
  chmodSync(dir, 0o777);
  expect(await runs.run(call(program(`id -un > "$OUT"`), { user }))).toEqual({ kind: "delivered" });
  expect(out()).toBe("nobody\n");
  chmodSync(dir, 0o700);
  rmSync(join(dir, "out"));
  const outcome = await runs.run(call(program("exit 0"), { user }));
  const reason = expect.stringMatching(/exited with code \d+ \(run as user nobody\)$/);
  expect(outcome).toEqual({ kind: "failed", reason });
  expect(existsSync(join(dir, "out"))).toBe(false);
  expect(await findSystemUser("nobody-of-that-name")).toBeNull();
});
