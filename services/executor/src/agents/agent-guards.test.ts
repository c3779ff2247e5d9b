/** Tests which agents the executor guards, and that the guard passes on how an agent has ended. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OCF_EXIT } from "@quorate/ocf";
import { expect, onTestFinished, test } from "vitest";
import type { SpawnRequest } from "./agent-run.ts";
import { createOcfRunner } from "./ocf-agent.ts";

const SHIPPED = join(import.meta.dirname, "../../../../deploy/ocf");

interface Call {
  readonly provider?: string | null;
  readonly type?: string;
  readonly task?: string;
  readonly script?: string;
  readonly mode?: number;
  readonly timeoutMs?: number;
}

/** Runs an agent whose device does not exist. Its default type is Filesystem. */
function run(call: Call) {
  const {
    type = "Filesystem",
    provider = "heartbeat",
    task = "monitor",
    script = "",
    mode = 0o755,
  } = call;
  const dir = mkdtempSync(join(tmpdir(), "quorate-guard-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const name of ["heartbeat", "site"]) {
    mkdirSync(join(dir, name));
    writeFileSync(join(dir, name, type), `#!/bin/sh\n${script}\n`, { mode });
  }
  const operation = {
    resource: "data",
    agent: { class: "ocf", provider, type },
    task,
    intervalMs: 0,
    timeoutMs: call.timeoutMs ?? 20_000,
    transitionKey: "k",
    targetRc: 0,
    parameters: {
      client_bin: "/bin/false",
      device: join(dir, "absent"),
      directory: join(dir, "mnt"),
    },
    meta: { promotable: "true" },
  };
  const host = { node: "n1", ocfRoot: dir, stateDirectory: dir };
  const request = { callId: 7, session: "s", operation, active: true } as SpawnRequest;
  return createOcfRunner({ directories: [dir], host, shipped: SHIPPED })(request).ended;
}

test.each<[Call, boolean]>([
  [{}, true],
  [{ task: "stop" }, true],
  [{ provider: null }, true],
  [{ provider: "external" }, true],
  [{ provider: "site" }, false],
  [{ task: "validate-all" }, false],
])("the call %j is guarded: %s", async (call, isGuarded) => {
  const { stdout } = await run({ ...call, script: "cat /proc/$PPID/cmdline" });
  expect(stdout?.includes("lib/file-system-guard")).toBe(isGuarded);
});

test.each<[Call, boolean]>([
  [{}, true],
  [{ task: "notify" }, true],
  [{ task: "stop" }, false],
  [{ provider: "site" }, false],
])("the call %j of redis is guarded: %s", async (call, isGuarded) => {
  const script = "cat /proc/$PPID/cmdline; exit 7";
  const { stdout, outcome } = await run({ ...call, type: "redis", script });
  expect([stdout?.includes("lib/redis/guard"), outcome.rc]).toEqual([isGuarded, 7]);
});

test.each<[string, Call, object]>([
  ["a failure", { script: "echo ocf-exit-reason:no >&2; exit 6" }, { rc: 6, exitReason: "no" }],
  ["a signal", { script: "kill $$" }, { exitReason: "the agent was killed by SIGTERM" }],
  ["a timeout", { script: "sleep 60", timeoutMs: 500 }, { status: "timeout" }],
  ["an agent that cannot be run", { task: "stop", mode: 0o644 }, { rc: OCF_EXIT.neverRun }],
])("%s is reported as without the guard", async (_, call, outcome) => {
  expect(await run(call)).toMatchObject({ outcome });
});

test.each([
  { task: "start", script: "echo quorate-failure: disk; exit 1", cause: "disk" },
  {
    task: "promote",
    script: "printf 'quorate-failure: %s\\n' refusal disk; exit 1",
    cause: "refusal",
  },
  { task: "start", script: "echo quorate-failure: dsik; exit 1", cause: undefined },
  { task: "start", script: "echo quorate-failure: disk", cause: undefined },
  { task: "monitor", script: "echo quorate-failure: disk; exit 1", cause: undefined },
])("the cause of a $task that runs `$script` is $cause", async ({ task, script, cause }) => {
  expect((await run({ provider: "site", task, script })).outcome.cause).toBe(cause);
});
