import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createLogger, processStartTime } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type ProgramCall, ProgramRuns } from "./program-runs.ts";
import { findSystemUser } from "./system-user.ts";

let dir: string;
let logged: string[];
let runs: ProgramRuns;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-programs-"));
  logged = [];
  const destination = { write: (line: string) => void logged.push(line) };
  runs = new ProgramRuns(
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

test("a program gets its arguments, its environment and its input, and nothing of ours", async () => {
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
    name: "an exit code",
    text: "exit 3",
    want: { kind: "failed", reason: /ended with exit code 3$/ },
  },
  {
    name: "a signal",
    text: "kill -TERM $$",
    want: { kind: "failed", reason: /ended by SIGTERM$/ },
  },
  {
    name: "no rights",
    text: "",
    mode: 0o644,
    want: { kind: "misconfigured", reason: /is not executable$/ },
  },
])("$name is no success", async ({ text, mode, want }) => {
  const outcome = await runs.run(call(program(text, mode)));
  expect(outcome).toEqual({ ...want, reason: expect.stringMatching(want.reason) });
});

test("what is not there is told as such", async () => {
  const reasons = [join(dir, "none"), dir, "mail.sh"].map((one) => runs.run(call(one)));
  expect(await Promise.all(reasons)).toEqual([
    { kind: "misconfigured", reason: `there is no ${dir}/none on this node` },
    { kind: "misconfigured", reason: `${dir} is no program` },
    { kind: "misconfigured", reason: "mail.sh is no absolute path" },
  ]);
});

test("the end of its time is the end of all that it started", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const one = call(program(`sleep 60 & echo $! > "$OUT"; wait`), { timeoutMs: 1_500 });
  const outcome = runs.run(one);
  while (!existsSync(join(dir, "out")) || out() === "") await sleep(10);
  vi.advanceTimersByTime(1_500);
  expect(await outcome).toEqual({ kind: "failed", reason: "it had not ended after 1500 ms" });
  expect(processStartTime(Number(out()))).toBeNull();
});

test("sixteen run at once, and the others wait for their turn", async () => {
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

test("what it prints is in the log at level debug, without secrets", async () => {
  await runs.run(call(program("echo sent to ada with s3cret-word"), { secrets: ["s3cret-word"] }));
  const line = logged.find((one) => one.includes("sent to ada"));
  expect(line).toContain('"output":"sent to ada with [redacted]"');
  expect(line).toContain('"level":"debug"');
});

test.skipIf(process.getuid?.() !== 0)("a program may run as somebody else", async () => {
  const user = await findSystemUser("nobody");
  chmodSync(dir, 0o777);
  expect(await runs.run(call(program(`id -un > "$OUT"`), { user }))).toEqual({ kind: "delivered" });
  expect(out()).toBe("nobody\n");
  chmodSync(dir, 0o700);
  rmSync(join(dir, "out"));
  const outcome = await runs.run(call(program("exit 0"), { user }));
  const reason = expect.stringMatching(/ended with exit code \d+, run by the user nobody$/);
  expect(outcome).toEqual({ kind: "failed", reason });
  expect(existsSync(join(dir, "out"))).toBe(false);
  expect(await findSystemUser("nobody-of-that-name")).toBeNull();
});
