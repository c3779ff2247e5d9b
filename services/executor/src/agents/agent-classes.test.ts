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
import { setTimeout as sleep } from "node:timers/promises";
import type { Operation, RunOutcome } from "@quorate/executor";
import {
  ProgramAbsences,
  type RpcServer,
  type RunningProcess,
  groupAlive,
  processStartTime,
  rpcHandler,
  runProcess,
  serveRpc,
  silentLogger,
} from "@quorate/runtime";
import {
  type FencingGatewayServiceServer,
  FencingGatewayServiceService,
  type FenceRequestProto,
  type FenceResponseProto,
  fenceReplyToProto,
  fenceRequestFromProto,
} from "@quorate/wire";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import type { AgentRunner } from "./agent-run.ts";
import { awaitAgents } from "./wait-for-missing-agent.ts";
import { createFenceDeviceRunner } from "./fence-device-agent.ts";
import { type InitOptions, createInitRunners } from "./init-agent.ts";
import { findMarked, reapLooks, reap, runMarker } from "./reap-leftover-agents.ts";
import { createOcfRunner } from "./ocf-agent.ts";
import { redact } from "./redact.ts";

let dir: string;
beforeAll(() => void (dir = mkdtempSync(join(tmpdir(), "quorate-classes-"))));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function script(path: string, text: string): string {
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
  return path;
}

function operation(
  task: string,
  agent: Operation["agent"],
  more: Partial<Operation> = {},
): Operation {
  return {
    transitionKey: "k",
    resource: "r:0",
    agent,
    task,
    intervalMs: 0,
    timeoutMs: 20_000,
    targetRc: 0,
    parameters: {},
    meta: {},
    ...more,
  };
}

async function run(runner: AgentRunner, what: Operation, active = false): Promise<RunOutcome> {
  const { outcome } = await runner({
    kind: "spawn",
    callId: 7,
    session: "s",
    authority: { term: 3, view: 4 },
    operation: what,
    active,
  }).ended;
  return outcome;
}

describe("class ocf", () => {
  const host = { node: "n", ocfRoot: "/usr/lib/ocf", stateDirectory: "/tmp" };
  const ocf = { class: "ocf", provider: "p", type: "t" };

  test("reports that the agent can reload, and reads its metadata once", async () => {
    const asked = join(dir, "asked");
    const metaData = `<resource-agent name="t"><version>1.1</version><parameters>
      <parameter name="ip"/><parameter name="size" reloadable="1"/></parameters>
      <actions><action name="reload-agent"/></actions></resource-agent>`;
    const body = `case $1 in meta-data) echo >> ${asked}; echo '${metaData}';; monitor) exit 7;; esac`;
    script(join(dir, "reload/p/t"), body);
    const runner = createOcfRunner({ directories: [join(dir, "reload")], host });
    const found: unknown[] = [];
    for (const task of ["monitor", "start", "reload-agent", "stop"])
      found.push((await run(runner, operation(task, ocf))).reload);
    const reload = { action: "reload-agent", restartParameters: ["ip"] };
    expect(found).toEqual([undefined, reload, reload, undefined]);
    expect(readFileSync(asked, "utf8")).toBe("\n");
  });

  test("rereads the administrator's environment file for every run", async () => {
    script(join(dir, "env/p/t"), `[ "$https_proxy" = "$OCF_RESKEY_want" ] || exit 1`);
    const environment = join(dir, "default");
    const runner = createOcfRunner({ directories: [join(dir, "env")], host, environment });
    const codes: number[] = [];
    for (const want of ["http://proxy:1", "http://proxy:2"]) {
      writeFileSync(environment, `https_proxy=${want}\n`);
      codes.push((await run(runner, operation("monitor", ocf, { parameters: { want } }))).rc);
    }
    expect(codes).toEqual([0, 0]);
  });

  test("uses the first directory that has the agent, and rejects names that escape the directories", async () => {
    script(join(dir, "one/p/t"), "exit 8");
    script(join(dir, "two/p/t"), "exit 0");
    script(join(dir, "two/p/u"), "exit 9");
    script(join(dir, "outside"), "exit 0");
    const runner = createOcfRunner({ directories: [join(dir, "one"), join(dir, "two")], host });
    expect(await run(runner, operation("monitor", ocf))).toMatchObject({ status: "done", rc: 8 });
    expect(await run(runner, operation("monitor", { ...ocf, type: "u" }))).toMatchObject({
      status: "done",
      rc: 9,
    });
    for (const agent of [
      { ...ocf, provider: "..", type: "outside" },
      { ...ocf, type: "../../outside" },
      { ...ocf, type: "" },
    ]) {
      expect(await run(runner, operation("monitor", agent))).toMatchObject({
        status: "done",
        rc: 5,
      });
    }
  });

  test.each([
    {
      name: "reports death by signal as an error",
      text: "kill -SEGV $$",
      want: { status: "error", rc: 1, exitReason: "the agent was killed by SIGSEGV" },
    },
    {
      name: "reports a timeout",
      text: "sleep 60",
      timeoutMs: 100,
      want: {
        status: "timeout",
        rc: 1,
        exitReason: expect.stringMatching(/^monitor timed out after 100 ms(; hung |$)/),
      },
    },
    {
      name: "ignores stderr if the operation did not fail",
      text: "echo chatter >&2; exit 7",
      want: { status: "done", rc: 7, exitReason: "" },
    },
    {
      name: "names a missing command",
      text: "no-such-command; exit 127",
      want: {
        status: "done",
        rc: 127,
        exitReason: expect.stringMatching(/no-such-command: not found$/),
      },
    },
    {
      name: "reports a missing interpreter as not installed",
      text: "",
      first: "#!/nowhere/sh",
      want: { status: "done", rc: 5 },
    },
    {
      name: "reports a non-executable file as a permission error",
      text: "",
      mode: 0o644,
      want: { status: "done", rc: 4 },
    },
  ])("$name", async ({ text, first, mode, timeoutMs, want }) => {
    const path = script(join(dir, "odd/p/t"), text);
    if (first !== undefined) writeFileSync(path, `${first}\n`);
    chmodSync(path, mode ?? 0o755);
    const runner = createOcfRunner({ directories: [join(dir, "odd")], host });
    expect(
      await run(runner, operation("monitor", ocf, timeoutMs === undefined ? {} : { timeoutMs })),
    ).toMatchObject(want);
  });

  test("includes the agent's last output in a timeout message", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const said = join(dir, "said");
    script(join(dir, "hung/p/t"), `echo waiting for the lock >&2; touch ${said}; sleep 60`);
    const runner = createOcfRunner({ directories: [join(dir, "hung")], host });
    const outcome = run(runner, operation("monitor", ocf, { timeoutMs: 400 }));
    while (!existsSync(said)) await sleep(10);
    vi.advanceTimersByTime(400);
    expect(await outcome).toMatchObject({
      status: "timeout",
      exitReason: expect.stringMatching(
        /^monitor timed out after 400 ms; hung .*; last output: waiting for the lock$/,
      ),
    });
  });
});

describe("classes lsb and service", () => {
  const agent = (type: string, cls = "lsb"): Operation["agent"] => ({
    class: cls,
    provider: null,
    type,
  });

  const withoutSystemd = (): InitOptions => ({
    scripts: join(dir, "init.d"),
    bootedMark: join(dir, "no-systemd"),
  });

  test("maps init script exit codes, and reports unknown actions and missing scripts", async () => {
    const { lsb } = createInitRunners(withoutSystemd());
    script(
      join(dir, "init.d/web"),
      `case $1 in status) exit 3;; start) exit 0;; stop) exit 1;; esac`,
    );
    const codes = [];
    for (const task of ["monitor", "start", "stop", "promote"])
      codes.push((await run(lsb, operation(task, agent("web")))).rc);
    expect(codes).toEqual([7, 0, 1, 3]);
    expect(await run(lsb, operation("monitor", agent("../init.d/web")))).toMatchObject({ rc: 5 });
    expect(await run(lsb, operation("monitor", agent("absent")))).toMatchObject({ rc: 5 });
  });

  test("treats a stale pid or lock file as stopped, and an unknown status as an error", async () => {
    const { lsb } = createInitRunners(withoutSystemd());
    for (const [code, rc] of [
      [0, 0],
      [1, 7],
      [2, 7],
      [3, 7],
      [4, 1],
    ] as const) {
      script(join(dir, "init.d/left"), `case $1 in status) exit ${code};; esac`);
      for (const intervalMs of [0, 10_000]) {
        expect(
          await run(lsb, operation("monitor", agent("left"), { intervalMs })),
          `status ${code}`,
        ).toMatchObject({ status: "done", rc });
      }
    }
  });

  test("a stop lasts until the script's status confirms it", async () => {
    const { lsb } = createInitRunners(withoutSystemd());
    script(
      join(dir, "init.d/late"),
      `[ $1 = stop ] || { [ -e $0.asked ] && exit 3; touch $0.asked; }`,
    );
    expect(await run(lsb, operation("stop", agent("late")))).toMatchObject({ rc: 0 });
    script(join(dir, "init.d/never"), "exit 0");
    const stop = operation("stop", agent("never"), { timeoutMs: 700 });
    expect(await run(lsb, stop)).toMatchObject({ status: "timeout" });
  });

  test("a script that failed while systemd re-executed itself is run again", async () => {
    const systemctl = script(
      join(dir, "systemctl"),
      `printf 'Id=%s\\nActiveState=active\\n\\n' "$4" "$5" "$6"`,
    );
    const bootedMark = join(dir, "run-systemd/system");
    mkdirSync(bootedMark, { recursive: true });
    const { lsb } = createInitRunners({ scripts: join(dir, "init.d"), systemctl, bootedMark });
    const socket = join(dir, "run-systemd/private");
    script(join(dir, "init.d/cut"), `[ -e ${socket} ] || { touch ${socket}; exit 1; }`);
    expect(await run(lsb, operation("monitor", agent("cut")))).toMatchObject({ rc: 0 });
    script(join(dir, "init.d/dead"), "exit 1");
    expect(await run(lsb, operation("monitor", agent("dead")))).toMatchObject({ rc: 7 });
  });

  test("a probe asks the script again if its unit has become active meanwhile", async () => {
    const bootedMark = join(dir, "run-systemd/system");
    mkdirSync(bootedMark, { recursive: true });
    const started = join(dir, "started");
    const systemctl = script(
      join(dir, "systemctl"),
      `[ -e ${started} ] && state=active || state=activating; touch ${started}
      printf 'Id=%s\\nActiveState=%s\\n\\n' "$4" $state "$5" inactive "$6" inactive`,
    );
    const { lsb } = createInitRunners({ scripts: join(dir, "init.d"), systemctl, bootedMark });
    script(join(dir, "init.d/slow"), `[ -e ${started} ] || exit 3`);
    const probe = operation("monitor", agent("slow"), { targetRc: 7 });
    expect(await run(lsb, probe)).toMatchObject({ rc: 0 });
  });

  test("class service prefers the init script", async () => {
    const systemctl = script(
      join(dir, "systemctl"),
      `printf 'Id=%s\\nActiveState=active\\n\\n' "$4" "$5" "$6"`,
    );
    script(join(dir, "init.d/both"), "exit 6");
    const { service } = createInitRunners({ ...withoutSystemd(), systemctl });
    expect(await run(service, operation("start", agent("both", "service")))).toMatchObject({
      rc: 6,
    });
    expect(await run(service, operation("start", agent("only-a-unit", "service")))).toMatchObject({
      rc: 0,
    });
  });
});

describe("class stonith", () => {
  const serveGateway = (fence: FencingGatewayServiceServer["fence"]): Promise<RpcServer> =>
    serveRpc({
      addresses: [`unix:${dir}/fencing-gateway.sock`],
      services: [{ definition: FencingGatewayServiceService, implementation: { fence } }],
      log: silentLogger,
    });
  const agent = { class: "stonith", provider: null, type: "apc-pdu-snmp" };

  test("checks the device on start and monitor, but not on a probe of a stopped resource", async () => {
    const asked: ReturnType<typeof fenceRequestFromProto>[] = [];
    let outcome: "succeeded" | "failed" = "succeeded";
    const fence = rpcHandler<FenceRequestProto, FenceResponseProto>((message) => {
      const request = fenceRequestFromProto(message);
      asked.push(request);
      return fenceReplyToProto({
        fenceId: request.fenceId,
        outcome,
        device: null,
        detail: "no answer from 10.0.0.9",
        powered: null,
        targets: [],
        elapsedMs: 1,
      });
    });
    const gateway = await serveGateway(fence);
    const devices = createFenceDeviceRunner({ run: dir, node: "n1" });
    expect(await run(devices.runner, operation("monitor", agent))).toMatchObject({ rc: 7 });
    expect(await run(devices.runner, operation("stop", agent))).toMatchObject({ rc: 0 });
    expect(asked).toEqual([]);
    expect(
      await run(devices.runner, operation("start", agent, { parameters: { ip: "10.0.0.9" } })),
    ).toMatchObject({ rc: 0 });
    expect(asked).toMatchObject([
      {
        authority: { term: 3, view: 4 },
        action: "monitor",
        target: null,
        devices: [{ id: "r", agent: "apc-pdu-snmp", parameters: { ip: "10.0.0.9" } }],
        timeoutMs: 20_000,
      },
    ]);
    outcome = "failed";
    expect(await run(devices.runner, operation("monitor", agent), true)).toMatchObject({
      status: "done",
      rc: 1,
      exitReason: "no answer from 10.0.0.9",
    });
    await gateway.close(0);
    expect(await run(devices.runner, operation("start", agent, { timeoutMs: 200 }))).toMatchObject({
      rc: 1,
      exitReason: expect.stringContaining("did not answer"),
    });
    devices.close();
  });

  test("pcmk_monitor_timeout overrides the operation's timeout", async () => {
    const asked: number[] = [];
    const fence = rpcHandler<FenceRequestProto, FenceResponseProto>((message) => {
      const { fenceId, timeoutMs } = fenceRequestFromProto(message);
      asked.push(timeoutMs);
      return fenceReplyToProto({
        fenceId,
        outcome: "succeeded",
        device: null,
        detail: "",
        powered: null,
        targets: [],
        elapsedMs: 1,
      });
    });
    const gateway = await serveGateway(fence);
    const devices = createFenceDeviceRunner({ run: dir, node: "n1" });
    const parameters = { pcmk_monitor_timeout: "50" };
    await run(devices.runner, operation("start", agent, { parameters }));
    await run(devices.runner, operation("monitor", agent, { parameters }), true);
    expect(asked).toEqual([50_000, 50_000]);
    devices.close();
    await gateway.close(0);
  });

  test("blames the device, not the gateway, when the device hangs", async () => {
    const fence = rpcHandler<FenceRequestProto, FenceResponseProto>(async (message) => {
      const { fenceId, timeoutMs } = fenceRequestFromProto(message);
      await sleep(timeoutMs);
      return fenceReplyToProto({
        fenceId,
        outcome: "unknown",
        device: "r",
        detail: "r: killed",
        powered: null,
        targets: [],
        elapsedMs: timeoutMs,
      });
    });
    const gateway = await serveGateway(fence);
    const devices = createFenceDeviceRunner({ run: dir, node: "n1" });
    expect(
      await run(devices.runner, operation("monitor", agent, { timeoutMs: 500 }), true),
    ).toMatchObject({ rc: 1, exitReason: "r: killed" });
    devices.close();
    await gateway.close(0);
  });

  test("lets the executor stop during a device monitor, but not during a start", async () => {
    const devices = createFenceDeviceRunner({ run: dir, node: "n1" });
    const runner = awaitAgents(devices.runner, {
      log: silentLogger,
      absences: new ProgramAbsences(),
      mayBegin: () => true,
    });
    const runs = ["monitor", "start"].map((task) =>
      runner({
        kind: "spawn",
        callId: 7,
        session: "s",
        authority: { term: 3, view: 4 },
        operation: operation(task, agent),
        active: true,
      }),
    );
    expect(runs.map((run) => run.mayBeLeft?.())).toEqual([true, false]);
    for (const run of runs) run.kill();
    await Promise.all(runs.map((run) => run.ended));
    devices.close();
  });

  test("ends a cancelled monitor without waiting for the device", async () => {
    const asked = Promise.withResolvers<void>();
    const gateway = await serveGateway(() => asked.resolve());
    const devices = createFenceDeviceRunner({ run: dir, node: "n1" });
    const what = operation("monitor", agent, { intervalMs: 10_000, timeoutMs: 3_600_000 });
    const monitor = devices.runner({
      kind: "spawn",
      callId: 7,
      session: "s",
      authority: { term: 3, view: 4 },
      operation: what,
      active: true,
    });
    await asked.promise;
    monitor.kill();
    expect(await monitor.ended).toMatchObject({
      lingeringGroup: null,
    });
    devices.close();
    await gateway.close(0);
  });

  test("does not count a restarting or stopping gateway as a device failure", async () => {
    let refusals = 2;
    const fence = rpcHandler<FenceRequestProto, FenceResponseProto>((message) => {
      const outcome = refusals > 0 ? "refused" : "succeeded";
      refusals -= 1;
      return fenceReplyToProto({
        fenceId: fenceRequestFromProto(message).fenceId,
        outcome,
        device: null,
        detail: "the fencing-gateway is stopping",
        powered: null,
        targets: [],
        elapsedMs: 1,
      });
    });
    const devices = createFenceDeviceRunner({ run: dir, node: "n1" });
    const monitor = run(devices.runner, operation("monitor", agent, { timeoutMs: 20_000 }), true);
    await sleep(300);
    const gateway = await serveGateway(fence);
    expect(await monitor).toEqual({ status: "done", rc: 0, exitReason: "" });
    expect(refusals).toBe(-1);
    devices.close();
    await gateway.close(0);
  });
});

describe("processes left by a previous executor", () => {
  const slow = operation("start", { class: "ocf", provider: "p", type: "slow" });
  const effect = {
    kind: "reap",
    session: "former",
    operation: slow,
    pid: null,
    startTime: null,
  } as const;
  const signal = new AbortController().signal;

  function leftover(callId: number, recordedAs = callId): RunningProcess {
    const command = script(join(dir, `left-${callId}/p/slow`), "sleep 733 & sleep 733");
    return runProcess({
      command,
      args: ["start"],
      env: { PATH: "/usr/bin:/bin", ...runMarker({ session: "former", callId, recordedAs }) },
      timeoutMs: 60_000,
    });
  }

  test("finds a run without a stored pid by its marker, and kills its process group", async () => {
    const process = leftover(11);
    await expect.poll(() => readFileSync(`/proc/${process.pid}/cmdline`, "utf8")).toContain("slow");
    await reap({ ...effect, callId: 12 }, signal);
    expect(groupAlive(process.pid)).toBe(true);
    await reap({ ...effect, callId: 11 }, signal);
    expect(groupAlive(process.pid)).toBe(false);
    await process.result;
  });

  test("kills the looks of one session, and no other action", async () => {
    const run = (session, action) =>
      runProcess({
        command: "/bin/sh",
        args: ["-c", "sleep 60; :", action],
        env: { PATH: "/usr/bin:/bin", ...runMarker({ session, callId: 1 }) },
        timeoutMs: 60_000,
      });
    const [look, ...others] = [run("looks", "monitor"), run("looks", "x"), run("own", "monitor")];
    for (const { pid } of [look, ...others])
      await expect.poll(() => readFileSync(`/proc/${pid}/cmdline`, "utf8")).toContain("sleep");
    reapLooks("looks", findMarked());
    await look.result;
    expect(others.map(({ pid }) => groupAlive(pid))).toEqual([true, true]);
    for (const one of others) one.kill();
  });

  test("kills every run that shares the record", async () => {
    const processes = [leftover(16, 15), leftover(17, 15)];
    for (const { pid } of processes)
      await expect.poll(() => readFileSync(`/proc/${pid}/cmdline`, "utf8")).toContain("slow");
    await reap({ ...effect, callId: 15 }, signal);
    expect(processes.map(({ pid }) => groupAlive(pid))).toEqual([false, false]);
    await Promise.all(processes.map(({ result }) => result));
  });

  test("does not kill a process that reuses the stored pid", async () => {
    const process = leftover(13);
    await reap({ ...effect, callId: 13, pid: process.pid, startTime: "1" }, signal);
    expect(groupAlive(process.pid)).toBe(true);
    await reap(
      { ...effect, callId: 13, pid: process.pid, startTime: processStartTime(process.pid) },
      signal,
    );
    expect(groupAlive(process.pid)).toBe(false);
    await process.result;
  });

  test("does not kill a daemon started by an agent that has exited", async () => {
    const daemon = runProcess({
      command: "sleep",
      args: ["734"],
      env: { PATH: "/usr/bin:/bin", ...runMarker({ session: "former", callId: 14 }) },
      timeoutMs: 60_000,
    });
    await reap({ ...effect, callId: 14 }, signal);
    expect(groupAlive(daemon.pid)).toBe(true);
    daemon.kill();
    await daemon.result;
  });
});

test("redacts the values of parameters with secret-looking names", () => {
  expect(
    redact("login admin with hunter22 failed: hunter22", {
      passwd: "hunter22",
      login: "admin",
      snmp_community: "",
    }),
  ).toBe("login admin with [redacted] failed: [redacted]");
});
