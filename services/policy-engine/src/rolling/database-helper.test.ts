/** Runs real scripts as the database helper, detached as in a cluster. */
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { HelperId, HelperOrder, HelperResult } from "@quorate/policy-engine";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createHelperPorts } from "./database-helper.ts";
import { createInspection } from "./database-inspection.ts";

let dir: string;
beforeEach(() => void (dir = mkdtempSync(join(tmpdir(), "database helper-"))));
afterEach(() => {
  // The process that keeps the log may still run, and would create the log again
  renameSync(dir, `${dir}.old`);
  rmSync(`${dir}.old`, { recursive: true });
});

const ORDER = {
  task: 7,
  runStartedAtMs: 5,
  runId: 3,
  action: "copy",
  job: "{}",
  facts: { a: "1" },
};
const DONE = `echo '{"text": "copied", "facts": {"b": "2"}}' >run/result.json`;

function install(script: string): void {
  writeFileSync(join(dir, "helper"), `#!/bin/sh\ncd "${dir}"\n${script}\n`, { mode: 0o755 });
}

function site(signal = new AbortController().signal) {
  const places = { socket: "unix:/socket" };
  const program = { program: join(dir, "helper"), env: { PATH: process.env["PATH"]! } };
  return { node: "n1", ...places, ...program, secrets: () => ["hunter2"], signal };
}

/** Each call stands for another process of the policy-engine. */
function engine(signal?: AbortSignal) {
  const paths = { run: join(dir, "run"), log: join(dir, "log") };
  const ports = createHelperPorts({ ...site(signal), paths, hasOwnScope: false });
  const { promise: result, resolve: onEnd } = Promise.withResolvers<HelperResult>();
  const progress: string[] = [];
  const watch = { onProgress: (text: string) => void progress.push(text), onEnd };
  return {
    ports,
    progress,
    result,
    begin(more: Partial<HelperOrder> = {}) {
      ports.begin({ ...ORDER, timeoutMs: 60_000, ...more }, watch);
      return result;
    },
    recover: () => new Promise<HelperId | null>((resolve) => ports.recover(resolve, watch)),
  };
}

const read = (name: string): string => readFileSync(join(dir, name), "utf8");
const awaitFile = (name: string): Promise<void> =>
  vi.waitFor(() => expect(existsSync(join(dir, name))).toBe(true), { timeout: 20_000 });

test("the helper gets its task in a private file, which is removed afterwards", async () => {
  install(`echo "$1 $(stat -c %a run "$QUORATE_DATABASE_TASK" | xargs)" >seen
    cp "$QUORATE_DATABASE_TASK" task; ${DONE}`);
  expect(await engine().begin()).toEqual({ outcome: "ok", detail: "copied", facts: { b: "2" } });
  expect(read("seen")).toBe("step 700 600\n");
  expect(JSON.parse(read("task"))).toEqual({
    runId: 3,
    action: "copy",
    node: "n1",
    job: "{}",
    facts: { a: "1" },
    socket: "unix:/socket",
    progressFile: join(dir, "run", "progress"),
    resultFile: join(dir, "run", "result.json"),
  });
  expect(existsSync(join(dir, "run", "task.json"))).toBe(false);
});

test.each([
  [`echo '{"text": "hunter2 is wrong"}' >run/result.json; exit 1`, /^\*+ is wrong$/],
  ["echo first; echo 'hunter2 crashed' >&2; exit 3", /^the helper exited with 3: \*+ crashed \(/],
  ["exit 0", /^the helper left no result/],
  [`echo '{"text": "", "facts": {"a": 1}}' >run/result.json`, /^the helper left no result/],
])("the step fails after: %s", async (script, detail) => {
  install(script);
  const failure = { outcome: "failed", detail: expect.stringMatching(detail), facts: {} };
  expect(await engine().begin()).toEqual(failure);
});

test("the result of an earlier step does not count for the next", async () => {
  install(DONE);
  await engine().begin();
  install("exit 0");
  expect((await engine().begin({ task: 8 })).outcome).toBe("failed");
});

test("the next policy-engine finds the helper, its progress and its result", async () => {
  install(`echo '40 % of hunter2' >run/progress; until [ -e go ]; do sleep 0.02; done; ${DONE}`);
  const stop = new AbortController();
  expect(await engine().recover()).toBeNull();
  void engine(stop.signal).begin();
  await awaitFile("run/progress");
  stop.abort();
  const next = engine();
  try {
    expect(await next.recover()).toEqual({ task: 7, runStartedAtMs: 5 });
    await vi.waitFor(() => expect(next.progress).toEqual(["40 % of ********"]), 20_000);
  } finally {
    writeFileSync(join(dir, "go"), "");
  }
  expect((await next.result).detail).toBe("copied");
});

test("an ended helper counts as running until its last process has gone", async () => {
  install(`(trap 'trap "" TERM; sleep 0.2; : >cleaned; exit' TERM; : >ready
    for try in $(seq 600); do sleep 0.05; done) >/dev/null 2>&1 & wait`);
  const first = engine();
  void first.begin();
  await awaitFile("ready");
  first.ports.end();
  expect((await first.result).outcome).toBe("failed");
  expect(existsSync(join(dir, "cleaned"))).toBe(true);
});

test("a helper whose supervisor was killed counts as running, and can be ended", async () => {
  install(`trap 'sleep 0.2; : >cleaned; exit 1' TERM; : >ready
    for try in $(seq 200); do sleep 0.05; done`);
  const first = engine();
  void first.begin();
  await Promise.all(["ready", "run/hook.began", "run/hook.group"].map(awaitFile));
  process.kill(Number(read("run/hook.began").split(" ")[1]), "SIGKILL");
  expect(await Promise.race([first.result, sleep(500, "running")])).toBe("running");
  first.ports.end();
  expect((await first.result).outcome).toBe("failed");
  expect(existsSync(join(dir, "cleaned"))).toBe(true);
});

test("a helper that is ended while it is being started does not finish", async () => {
  install(`sleep 20; ${DONE}`);
  const first = engine();
  void first.begin();
  first.ports.end();
  expect((await first.result).outcome).toBe("failed");
});

test("an inspection answers with the output, or with the reason for its failure", async () => {
  const inspect = createInspection(site());
  install(`test "$1" = inspect && cat`);
  const question = { node: "n1", request: "q" };
  const answers = await Promise.all(Array.from({ length: 5 }, () => inspect("q")));
  expect(JSON.parse(answers[3]!.answer!)).toEqual(question);
  expect(answers[4]).toMatchObject({ answer: null, error: expect.stringContaining("already") });
  install("echo partial; echo 'hunter2 refused' >&2; exit 1");
  expect(await inspect("q")).toEqual({ node: "n1", answer: null, error: "******** refused" });
  install("head -c 300000 /dev/zero");
  expect((await inspect("q")).error).toBe("the answer is larger than 256 KiB");
});
