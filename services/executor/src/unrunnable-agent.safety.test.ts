/**
 * Failing to run an agent says nothing about the state of its resource, and must not get the node
 * fenced.
 */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Operation, RunOutcome } from "@quorate/executor";
import type { RunOptions, RunningProcess } from "@quorate/runtime";
import { runProcess } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { outcomeOf } from "./agents/agent-run.ts";
import { createOcfRunner } from "./agents/ocf-agent.ts";
import { spawnWithRetry } from "./agents/spawn-with-retry.ts";

const NEVER_RUN = 192;
let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-never-run-"));
  mkdirSync(join(dir, "p"));
  writeFileSync(join(dir, "p/t"), "#!/bin/sh\nexit 0\n");
  chmodSync(join(dir, "p/t"), 0o755);
  writeFileSync(join(dir, "p/no-interpreter"), "#!/nowhere/sh\n", { mode: 0o755 });
  writeFileSync(join(dir, "p/no-program"), "#!/bin/sh\n", { mode: 0o644 });
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

interface Case {
  readonly task: string;
  readonly type?: string;
  readonly length?: number;
  readonly active?: boolean;
}

function operationOf({ task, type = "t", length = 1 }: Case): Operation {
  const agent = { class: "ocf", provider: "p", type };
  const parameters = { text: "x".repeat(length) };
  return {
    transitionKey: "k",
    resource: "r",
    agent,
    task,
    intervalMs: 0,
    timeoutMs: 60_000,
    targetRc: 0,
    parameters,
    meta: {},
  };
}

async function outcome(given: Case): Promise<RunOutcome> {
  const runner = createOcfRunner({
    directories: [dir],
    host: { node: "n", ocfRoot: "/usr/lib/ocf", stateDirectory: dir },
  });
  const request = {
    kind: "spawn",
    callId: 7,
    session: "s",
    authority: { term: 3, view: 4 },
  } as const;
  return (
    await runner({ ...request, operation: operationOf(given), active: given.active ?? true }).ended
  ).outcome;
}

/** The kernel allows 131072 bytes per variable, including the name, the `=` and the final NUL. */
test.each<Case & { name: string; want: Partial<RunOutcome> }>([
  {
    name: "a stop with the longest allowed parameter",
    task: "stop",
    length: 131_072 - 18,
    want: { status: "done", rc: 0 },
  },
  {
    name: "a stop with an oversized parameter",
    task: "stop",
    length: 131_072 - 16,
    want: {
      status: "error",
      rc: NEVER_RUN,
      exitReason: expect.stringMatching(/E2BIG; the resource may still be running/),
    },
  },
  {
    name: "a probe with an oversized parameter",
    task: "monitor",
    length: 140_000,
    want: { status: "error", rc: NEVER_RUN, exitReason: "the agent could not be run: spawn E2BIG" },
  },
  {
    name: "a stop of an active resource whose agent is missing",
    task: "stop",
    type: "gone",
    want: { status: "error", rc: NEVER_RUN },
  },
  {
    name: "a stop of an active resource whose agent has no interpreter",
    task: "stop",
    type: "no-interpreter",
    want: { status: "error", rc: NEVER_RUN },
  },
  {
    name: "a stop of an active resource whose agent is not executable",
    task: "stop",
    type: "no-program",
    want: { status: "error", rc: NEVER_RUN },
  },
  {
    name: "a stop of an inactive resource whose agent is missing",
    task: "stop",
    type: "gone",
    active: false,
    want: { status: "done", rc: 0 },
  },
  {
    name: "a stop of an inactive resource whose agent has no interpreter",
    task: "stop",
    type: "no-interpreter",
    active: false,
    want: { status: "done", rc: 0 },
  },
  {
    name: "a probe without an agent",
    task: "monitor",
    type: "gone",
    want: { status: "done", rc: 5 },
  },
])("$name", async ({ want, ...given }) => {
  expect(await outcome(given)).toMatchObject(want);
});

/** Returns a process starter that fails with `error` for the first `times` calls. */
function crowded(times: number, error: string): (options: RunOptions) => RunningProcess {
  let left = times;
  return (options) => {
    if (left === 0) return runProcess(options);
    left -= 1;
    const ended = {
      code: null,
      signal: null,
      timedOut: false,
      stdout: "",
      stderr: "",
      elapsedMs: 0,
      spawnError: error,
    };
    return {
      pid: 0,
      started: Promise.resolve(0),
      result: Promise.resolve(ended),
      lateStderr: Promise.resolve(""),
      kill: () => {},
    };
  };
}

test.each([
  {
    name: "retries a spawn after a transient error",
    times: 3,
    error: "spawn EAGAIN",
    timeoutMs: 20_000,
    want: { status: "done", rc: 0 },
  },
  {
    name: "times out if transient errors persist",
    times: 999,
    error: "spawn EMFILE",
    timeoutMs: 300,
    want: {
      status: "timeout",
      rc: 1,
      exitReason: "could not start the agent within 300 ms: spawn EMFILE",
    },
  },
  {
    name: "does not retry a permanent error",
    times: 1,
    error: "spawn E2BIG",
    timeoutMs: 20_000,
    want: { status: "error", rc: NEVER_RUN },
  },
])("$name", async ({ times, error, timeoutMs, want }) => {
  const options = { command: join(dir, "p/t"), args: ["start"], env: {}, timeoutMs };
  const result = await spawnWithRetry(options, crowded(times, error)).result;
  const operation = { ...operationOf({ task: "start" }), timeoutMs };
  expect(outcomeOf(result, operation, (code) => code)).toMatchObject(want);
});
