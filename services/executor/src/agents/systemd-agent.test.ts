import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir, uptime } from "node:os";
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

interface Fake {
  /**
   * The states that successive queries report. The last state repeats, and "-" simulates a D-Bus
   * error.
   */
  readonly states: string;
  /** The state that is reported instead until a job is requested. */
  readonly before?: string;
  /** The exit code of a request for a job. */
  readonly exit?: number;
  /** The exit code of `is-active`. */
  readonly code?: number;
  /** Further lines for `show`. */
  readonly properties?: string;
}

/** Installs a fake `systemctl` for one unit, on a machine that runs systemd. */
function fakeSystemctl(
  dir: string,
  { states, before, exit = 0, code = 3, properties = "" }: Fake,
): void {
  mkdirSync(join(dir, "booted"), { recursive: true });
  writeFileSync(join(dir, "states"), `${states.split(" ").join("\n")}\n`);
  if (before !== undefined) writeFileSync(join(dir, "before"), before);
  const text = `#!/bin/sh
echo "$*" >> ${dir}/calls
next() {
  [ -e ${dir}/before ] && state=$(cat ${dir}/before) && return
  state=$(head -n 1 ${dir}/states)
  [ "$(wc -l < ${dir}/states)" -gt 1 ] && sed -i 1d ${dir}/states
  [ "$state" != - ] || { echo "Failed to connect to bus: Host is down" >&2; exit ${code}; }
}
case "$*" in
  "is-active web.service") next; echo "$state"; exit ${code};;
  "show "*" -- web.service shutdown.target quorate-leave.service")
    next
    echo "${properties}
Id=web.service
ActiveState=$state

Id=shutdown.target
ActiveState=inactive

Id=quorate-leave.service
ActiveState=inactive"
    exit 0;;
  "--no-ask-password --no-block "*" -- web.service") rm -f ${dir}/before; exit ${exit};;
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

const LOG = "Run `journalctl -u web.service` on that node";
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
    rmSync(join(dir, "booted"), { recursive: true }); // or the monitor would keep asking
    expect(await run(dir, "monitor")).toEqual({ ...done(1), exitReason });
  });

  test("keeps asking until its timeout while systemd does not answer", async () => {
    const dir = newDirectory();
    fakeSystemctl(dir, { states: `${"- ".repeat(12)}active` });
    expect(await run(dir, "monitor")).toMatchObject(done(0));
    fakeSystemctl(dir, { states: "-" });
    expect(await run(dir, "stop", { timeoutMs: 700 })).toMatchObject({ rc: 1 });
  });

  test("times out if the unit never settles or systemctl hangs", async () => {
    const dir = newDirectory();
    fakeSystemctl(dir, { states: "deactivating" });
    const outcome = await run(dir, "monitor", { timeoutMs: 3_000 });
    expect(outcome).toEqual({
      status: "timeout",
      rc: 1,
      exitReason: "web.service is still deactivating",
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
      want: { ...done(1), exitReason: `web.service is failed after its start. ${LOG}` },
    },
    {
      task: "start",
      states: "inactive",
      exit: 0,
      want: { ...done(1), exitReason: `web.service is inactive after its start. ${LOG}` },
    },
    { task: "start", states: "-", exit: 0, timeoutMs: 700, want: { rc: 1 } },
    { task: "start", states: "activating", exit: 0, timeoutMs: 700, want: { status: "timeout" } },
    { task: "start", states: "inactive", exit: 1, want: done(1) },
    // systemctl fails if it loses its connection, although systemd may have queued the job
    { task: "start", states: "- activating active", exit: 1, want: done(0) },
    { task: "stop", states: "- deactivating inactive", exit: 1, want: done(0) },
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
      want: { ...done(1), exitReason: `web.service is active after its stop. ${LOG}` },
    },
    { task: "stop", states: "-", exit: 0, timeoutMs: 700, want: { rc: 1 } },
    { task: "stop", states: "deactivating", exit: 0, timeoutMs: 700, want: { status: "timeout" } },
    { task: "stop", states: "active", exit: 1, want: done(1) },
    { task: "stop", states: "inactive", exit: 5, want: done(0) },
    { task: "stop", states: "-", exit: 5, timeoutMs: 700, want: { rc: 1 } },
  ])(
    "$task followed by state $states (exit code $exit)",
    async ({ task, states, exit, timeoutMs = 60_000, want }) => {
      const dir = newDirectory();
      fakeSystemctl(dir, { states, exit, before: task === "start" ? "inactive" : "active" });
      expect(await run(dir, task, { timeoutMs })).toMatchObject(want);
      if (timeoutMs < 60_000) return;
      const calls = readFileSync(join(dir, "calls"), "utf8").split("\n");
      expect(calls).toContain(`--no-ask-password --no-block ${task} -- web.service`);
    },
  );

  test("a main process that outlives its unit fails the stop and the probe", async () => {
    const dir = newDirectory();
    const known = `ExecMainStartTimestampMonotonic=${Math.ceil(uptime() * 1e6)}`;
    const properties = `KillMode=process\nExecMainPID=${process.pid}\n${known}`;
    fakeSystemctl(dir, { before: "active", states: "failed", properties });
    expect(await run(dir, "stop", { timeoutMs: 700 })).toMatchObject({ status: "timeout" });
    fakeSystemctl(dir, { before: "failed", states: "failed", properties });
    expect(await run(dir, "monitor", { targetRc: 7 })).toEqual({
      ...done(1),
      exitReason: expect.stringMatching(new RegExp(`still alive: .* \\(pid ${process.pid}\\b`)),
    });
  });

  test("a monitor of a running unit makes one call of `is-active`", async () => {
    const dir = newDirectory();
    fakeSystemctl(dir, { states: "active" });
    expect(await run(dir, "monitor", { intervalMs: 10_000 })).toMatchObject(done(0));
    expect(readFileSync(join(dir, "calls"), "utf8")).toBe("is-active web.service\n");
  });

  test("reports unsupported actions as unimplemented", async () => {
    const dir = newDirectory();
    expect(await run(dir, "promote")).toMatchObject(done(3));
  });
});

test.each([
  { type: String.raw`\x2esnapshots.mount`, rc: 0 },
  { type: "-.mount", rc: 5 },
])("the monitor of the active unit $type returns $rc", async ({ type, rc }) => {
  const dir = newDirectory();
  writeFileSync(join(dir, "systemctl"), "#!/bin/sh\necho active", { mode: 0o755 });
  const agent = { class: "systemd", provider: null, type };
  expect(await run(dir, "monitor", { agent })).toMatchObject({ rc });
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

// Skipped without systemctl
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

test("a start that systemd has given up on is a timeout", async () => {
  const dir = newDirectory();
  fakeSystemctl(dir, { before: "inactive", states: "failed", properties: "Result=timeout" });
  expect(await run(dir, "start")).toMatchObject({ ...done(1), cause: "timeout" });
});
