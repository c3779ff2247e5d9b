import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Operation, RunOutcome } from "@quorate/executor";
import { afterAll, describe, expect, test } from "vitest";
import { createSystemdRunner } from "./systemd-agent.ts";

const root = mkdtempSync(join(tmpdir(), "quorate-systemd-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/**
 * Each test has its own directory, because the tests run concurrently while they wait for units to
 * change state.
 */
const newDirectory = (): string => mkdtempSync(join(root, "test-"));

/**
 * Installs a fake `systemctl` for one unit. `states` lists the output of successive `is-active`
 * calls. The last state repeats for all further calls, and "-" simulates a D-Bus error.
 */
function fakeSystemctl(
  dir: string,
  {
    states,
    start = 0,
    stop = 0,
    code = 3,
  }: {
    states: string;
    start?: number;
    stop?: number;
    code?: number;
  },
): void {
  writeFileSync(join(dir, "states"), `${states.split(" ").join("\n")}\n`);
  const text = `#!/bin/sh
echo "$*" >> ${dir}/calls
case "$*" in
  "is-active web.service")
    state=$(head -n 1 ${dir}/states)
    [ "$(wc -l < ${dir}/states)" -gt 1 ] && sed -i 1d ${dir}/states
    if [ "$state" = - ]; then echo "Failed to connect to bus: Host is down" >&2
    else echo "$state"; fi
    exit ${code};;
  "--no-ask-password start web.service" | "--no-ask-password reload web.service") exit ${start};;
  "--no-ask-password stop web.service") exit ${stop};;
esac
exit 99`;
  writeFileSync(join(dir, "systemctl"), text);
  chmodSync(join(dir, "systemctl"), 0o755);
}

async function run(dir: string, task: string, more: Partial<Operation> = {}): Promise<RunOutcome> {
  const runner = createSystemdRunner({
    systemctl: join(dir, "systemctl"),
    bootedMark: join(dir, "booted"),
  });
  const agent = { class: "systemd", provider: null, type: "web" };
  const operation = {
    transitionKey: "k",
    resource: "r",
    agent,
    task,
    intervalMs: 0,
    timeoutMs: 60_000,
    targetRc: 0,
    parameters: {},
    meta: {},
    ...more,
  };
  const authority = { term: 1, view: 1 };
  const { outcome } = await runner({
    kind: "spawn",
    callId: 1,
    session: "s",
    authority,
    operation,
    active: false,
  }).ended;
  return outcome;
}

const done = (rc: number): object => ({ status: "done", rc });

describe.concurrent("recurring monitors and probes", () => {
  // is-active exits with 0, 3 or 4, or 1 on error (systemctl(1)). Only the printed state is
  // used.
  test.each([
    { states: "active", rc: 0 },
    { states: "reloading", rc: 0 },
    { states: "refreshing", rc: 0 },
    { states: "inactive", rc: 7 },
    { states: "failed", rc: 7 },
    { states: "maintenance", rc: 7 },
    { states: "activating active", rc: 0 },
    { states: "activating failed", rc: 7 },
    { states: "deactivating inactive", rc: 7 },
    { states: "- active", rc: 0 },
    { states: "unknown inactive", rc: 7 },
  ])("maps $states to rc $rc", async ({ states, rc }) => {
    const dir = newDirectory();
    for (const [code, intervalMs] of [
      [0, 0],
      [4, 10_000],
    ] as const) {
      fakeSystemctl(dir, { states, code });
      expect(await run(dir, "monitor", { intervalMs }), `exit code ${code}`).toEqual({
        status: "done",
        rc,
        exitReason: "",
      });
    }
  });

  test.each([
    {
      name: "a bus error",
      states: "-",
      code: 1,
      output: "Failed to connect to bus: Host is down",
    },
    {
      name: "no output with exit code 0",
      states: "-",
      code: 0,
      output: "Failed to connect to bus: Host is down",
    },
    { name: "the state 'unknown'", states: "unknown", code: 4, output: "unknown" },
    { name: "an unrecognised state", states: "constructor", code: 3, output: "constructor" },
  ])("$name is an error: neither running nor stopped", async ({ states, code, output }) => {
    const dir = newDirectory();
    fakeSystemctl(dir, { states, code });
    const exitReason = `cannot determine the state of web.service: systemctl printed ${output}`;
    expect(await run(dir, "monitor")).toEqual({ ...done(1), exitReason });
  });

  test("times out if the unit never settles or systemctl hangs", async () => {
    const dir = newDirectory();
    fakeSystemctl(dir, { states: "deactivating" });
    const outcome = await run(dir, "monitor", { timeoutMs: 3_000 });
    expect(outcome).toEqual({
      status: "timeout",
      rc: 1,
      exitReason: "web.service was still deactivating after 3000 ms",
    });
    writeFileSync(join(dir, "systemctl"), "#!/bin/sh\nsleep 735");
    expect(await run(dir, "monitor", { timeoutMs: 200 })).toMatchObject({
      status: "timeout",
      rc: 1,
    });
  });
});

describe.concurrent("start and stop succeed only if the unit state confirms it", () => {
  test.each([
    { task: "start", states: "active", exit: 0, want: done(0) },
    { task: "start", states: "activating active", exit: 0, want: done(0) },
    {
      task: "start",
      states: "failed",
      exit: 0,
      want: { ...done(1), exitReason: "web.service is failed after its start" },
    },
    {
      task: "start",
      states: "inactive",
      exit: 0,
      want: { ...done(1), exitReason: "web.service is inactive after its start" },
    },
    { task: "start", states: "-", exit: 0, want: done(1) },
    { task: "start", states: "activating", exit: 0, timeoutMs: 700, want: { status: "timeout" } },
    { task: "start", states: "active", exit: 1, want: done(1) },
    { task: "start", states: "inactive", exit: 5, want: done(5) },
    { task: "reload", states: "reloading", exit: 0, want: done(0) },
    { task: "reload", states: "failed", exit: 0, want: done(1) },
    { task: "stop", states: "inactive", exit: 0, want: done(0) },
    { task: "stop", states: "failed", exit: 0, want: done(0) },
    { task: "stop", states: "deactivating inactive", exit: 0, want: done(0) },
    {
      task: "stop",
      states: "active",
      exit: 0,
      want: { ...done(1), exitReason: "web.service is active after its stop" },
    },
    { task: "stop", states: "-", exit: 0, want: done(1) },
    { task: "stop", states: "deactivating", exit: 0, timeoutMs: 700, want: { status: "timeout" } },
    { task: "stop", states: "inactive", exit: 1, want: done(1) },
    { task: "stop", states: "inactive", exit: 5, want: done(0) },
    { task: "stop", states: "-", exit: 5, want: done(1) },
  ])(
    "$task followed by state $states (exit code $exit)",
    async ({ task, states, exit, timeoutMs = 60_000, want }) => {
      const dir = newDirectory();
      fakeSystemctl(dir, { states, start: exit, stop: exit });
      expect(await run(dir, task, { timeoutMs })).toMatchObject(want);
      expect(readFileSync(join(dir, "calls"), "utf8").split("\n")[0]).toBe(
        `--no-ask-password ${task} web.service`,
      );
    },
  );

  test("reports unsupported actions as unimplemented", async () => {
    const dir = newDirectory();
    expect(await run(dir, "promote")).toMatchObject(done(3));
  });
});

test("without systemctl, reports not installed unless systemd is running, and always fails a stop", async () => {
  const dir = newDirectory();
  for (const task of ["monitor", "start"]) expect(await run(dir, task)).toMatchObject(done(5));
  expect(await run(dir, "stop")).toMatchObject(done(1));
  mkdirSync(join(dir, "booted"));
  for (const task of ["monitor", "start", "stop"]) {
    const exitReason = "cannot determine the state of web.service: systemctl is not installed";
    expect(await run(dir, task)).toEqual({ ...done(1), exitReason });
  }
});

test
  .skipIf(!existsSync("/usr/bin/systemctl"))
  .concurrent(
    "reports an error when the real systemctl exits with 0 but does nothing, as in a chroot",
    async () => {
      const dir = newDirectory();
      writeFileSync(
        join(dir, "systemctl"),
        `#!/bin/sh\nSYSTEMD_OFFLINE=1 exec /usr/bin/systemctl "$@"`,
      );
      chmodSync(join(dir, "systemctl"), 0o755);
      const tasks = ["monitor", "start", "stop"];
      for (const outcome of await Promise.all(tasks.map((task) => run(dir, task)))) {
        expect(outcome).toEqual({
          ...done(1),
          exitReason: expect.stringContaining("cannot determine the state of web.service"),
        });
      }
    },
  );
