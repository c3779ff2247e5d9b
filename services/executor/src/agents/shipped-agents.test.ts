import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import type { Operation, RunOutcome } from "@quorate/executor";
import { parseMetaData } from "@quorate/ocf";
import { runProcess } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { createOcfRunner } from "./ocf-agent.ts";

const OCF = join(import.meta.dirname, "../../../../deploy/ocf");
const STANDIN = join(OCF, "standin");

/**
 * An action timeout that exceeds the test's own timeout, so a passing test shows that the action
 * did not time out.
 */
const HOUR_MS = 3_600_000;

let dir: string;
beforeAll(() => void (dir = mkdtempSync(join(tmpdir(), "quorate-agents-"))));
afterAll(() => {
  for (const pid of ours()) process.kill(pid, "SIGKILL");
  rmSync(dir, { recursive: true, force: true });
});

/** Returns the pids of processes whose environment refers to the test directory. */
function ours(node = ""): number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        const environment = readFileSync(`/proc/${pid}/environ`, "latin1");
        return (
          pid !== process.pid &&
          environment.includes(`HA_RSCTMP=${dir}`) &&
          environment.includes(`OCF_RESKEY_CRM_meta_on_node=${node}`)
        );
      } catch {
        return false;
      }
    });
}

/** Runs one of Quorate's own agents the way a node's executor would. */
class Agent {
  readonly #type: string;
  readonly #parameters: Record<string, string>;

  constructor(type: string, parameters: Record<string, string>) {
    this.#type = type;
    this.#parameters = parameters;
  }

  async run(
    task: string,
    {
      node = "node1",
      parameters = {},
      timeoutMs = HOUR_MS,
    }: { node?: string; parameters?: Record<string, string>; timeoutMs?: number } = {},
  ): Promise<RunOutcome> {
    const state = join(dir, node);
    mkdirSync(state, { recursive: true });
    const runner = createOcfRunner({
      directories: [OCF],
      host: { node, ocfRoot: "/usr/lib/ocf", stateDirectory: state },
    });
    const operation: Operation = {
      transitionKey: "k",
      resource: "r",
      agent: { class: "ocf", provider: "quorate", type: this.#type },
      task,
      intervalMs: 0,
      timeoutMs,
      targetRc: 0,
      parameters: { ...this.#parameters, ...parameters },
      meta: {},
    };
    return (
      await runner({
        kind: "spawn",
        callId: 1,
        session: "s",
        authority: { term: 1, view: 1 },
        operation,
        active: false,
      }).ended
    ).outcome;
  }

  async rc(task: string, options: Parameters<Agent["run"]>[1] = {}): Promise<number | string> {
    const { status, rc } = await this.run(task, options);
    return status === "done" ? rc : status;
  }
}

describe("PVFS2", () => {
  let agent: Agent;
  let port: number;
  let home: string;

  async function newServer(): Promise<void> {
    home = mkdtempSync(join(dir, "pvfs2-"));
    [port] = (await freePorts(1, "127.0.0.1")) as [number];
    writeFileSync(
      join(home, "fs.conf"),
      `<Aliases>\n Alias other tcp://127.0.0.1:1\n Alias server1 tcp://127.0.0.1:${port}\n</Aliases>\n<ServerOptions>\n Server other\n StorageSpace /nowhere\n</ServerOptions>\n<ServerOptions>\n Server server1\n DataStorageSpace ${home}/space/one\n</ServerOptions>\n<Filesystem>\n Name pvfs2-fs\n</Filesystem>\n`,
    );
    agent = new Agent("PVFS2", {
      fsconfig: join(home, "fs.conf"),
      alias: "server1",
      ip: "127.0.0.1",
      port: String(port),
      pidfile: join(home, "pid"),
      check_timeout: "60",
      daemon: join(STANDIN, "pvfs2-standin-server"),
      checkutil: join(STANDIN, "pvfs2-standin-check"),
    });
  }
  const pid = (): number => Number(readFileSync(join(home, "pid"), "utf8"));
  const alive = (process_: number): boolean =>
    existsSync(`/proc/${process_}/cmdline`) &&
    readFileSync(`/proc/${process_}/cmdline`, "utf8") !== "";

  test("creates missing storage, starts and stops; all actions are idempotent", async () => {
    await newServer();
    expect(await agent.rc("monitor")).toBe(7);
    expect(await agent.rc("stop")).toBe(0);
    expect(await agent.rc("start")).toBe(0);
    expect(existsSync(join(home, "space/one/storage-space"))).toBe(true);
    const first = pid();
    expect([await agent.rc("start"), await agent.rc("monitor"), await agent.rc("status")]).toEqual([
      0, 0, 0,
    ]);
    expect(pid()).toBe(first);
    expect([await agent.rc("stop"), await agent.rc("stop"), await agent.rc("monitor")]).toEqual([
      0, 0, 7,
    ]);
    expect(alive(first)).toBe(false);
    expect(existsSync(join(home, "pid"))).toBe(false);
    expect(await agent.rc("start")).toBe(0);
    await agent.rc("stop");
  });

  test("reports a hung server within check_timeout and can stop it", async () => {
    await newServer();
    await agent.rc("start");
    const impatient = { parameters: { check_timeout: "1" } };
    for (const signal of ["SIGUSR1", "SIGSTOP"] as const) {
      process.kill(pid(), signal);
      expect(await agent.run("monitor", impatient)).toMatchObject({
        status: "done",
        rc: 1,
        exitReason: `server ${pid()} does not answer on 127.0.0.1:${port} within 1 s`,
      });
      process.kill(pid(), signal === "SIGUSR1" ? "SIGUSR2" : "SIGCONT");
      expect(await agent.rc("monitor")).toBe(0);
    }
    writeFileSync(join(home, "space/one/hang"), "");
    expect(await agent.rc("monitor", impatient)).toBe(1);
    process.kill(pid(), "SIGSTOP");
    const stopped = pid();
    expect(await agent.rc("stop")).toBe(0);
    expect(alive(stopped)).toBe(false);
  });

  test("reports not running for a dead server, a zombie or a reused pid", async () => {
    await newServer();
    await agent.rc("start");
    process.kill(pid(), "SIGKILL");
    await expect.poll(() => alive(pid())).toBe(false);
    expect(await agent.rc("monitor")).toBe(7);
    writeFileSync(join(home, "pid"), String(process.pid));
    expect(await agent.rc("monitor")).toBe(7);
    expect(await agent.rc("stop")).toBe(0);
    expect(await agent.rc("start")).toBe(0);
    await agent.rc("stop");
  });

  test("a stop waits for all threads of the server", async () => {
    await newServer();
    // On SIGTERM only the main thread exits, as when another thread is stuck in a write
    const code = `use threads; threads->create(sub { sleep 600 })->detach;
      $SIG{TERM} = sub { syscall(${process.arch === "x64" ? 60 : 93}, 0) };
      $| = 1; print "ready"; sleep 600`;
    const words = ["-p", join(home, "pid"), "-a", "server1", join(home, "fs.conf")];
    const server = spawn("perl", ["-e", code, "--", ...words]);
    onTestFinished(() => void server.kill("SIGKILL"));
    await once(server.stdout, "data");
    writeFileSync(join(home, "pid"), String(server.pid));
    expect(await agent.rc("stop", { timeoutMs: 5_000 })).toBe(0);
    const tasks = `/proc/${server.pid}/task`;
    expect(existsSync(tasks) ? readdirSync(tasks).length : 0).toBeLessThanOrEqual(1);
  });

  test("finds a running server whose pid file is missing", async () => {
    await newServer();
    await agent.rc("start");
    const running = pid();
    rmSync(join(home, "pid"));
    expect(await agent.rc("monitor")).toBe(0);
    expect(await agent.rc("stop")).toBe(0);
    expect(alive(running)).toBe(false);
  });

  test("fails the start at once if the server cannot be launched", async () => {
    await newServer();
    expect(await agent.run("start", { parameters: { daemon: "/bin/false" } })).toMatchObject({
      status: "done",
      rc: 1,
      exitReason: "the server could not be launched, or ended at once",
    });
    expect(
      await agent.run("start", { parameters: { fsname: "another" }, timeoutMs: 5_000 }),
    ).toMatchObject({ rc: 1, exitReason: `the server does not answer on 127.0.0.1:${port}` });
    await agent.rc("stop");
  });

  test("a failed start quotes the errors of this launch from the server's log", async () => {
    await newServer();
    const [conf, log] = [join(home, "fs.conf"), join(home, "server.log")];
    writeFileSync(log, "[E 01/02/2026 03:04:05] an error of an earlier launch\n");
    const text = readFileSync(conf, "utf8")
      .replace("Server server1\n", `$& LogFile "${log}" # comment\n`)
      .replace(`${home}/space/one`, "/dev/null/space");
    writeFileSync(
      conf,
      `${text}<ServerOptions>\n Server other\n LogFile /nowhere\n</ServerOptions>\n`,
    );
    const failed = "the server could not be launched, or ended at once";
    expect(await agent.run("start")).toMatchObject({
      rc: 1,
      exitReason: `${failed}: /dev/null/space: no storage space; create it with -f (${log})`,
    });
    // These launches fail before the log is opened
    const silent = await agent.run("start", { parameters: { daemon: "/bin/false" } });
    expect(silent.exitReason).toBe(failed);
    writeFileSync(conf, text.replace("DataStorageSpace", "Other"));
    const early = await agent.run("start");
    expect(early.exitReason).toBe(`${failed}: no StorageSpace in the configuration`);
  });

  test("reports a program that cannot be run as not installed, and names it", async () => {
    await newServer();
    const noLibrary = join(home, "no-library");
    writeFileSync(noLibrary, "#!/bin/sh\necho libpvfs2.so.2: cannot open >&2\nexit 127\n", {
      mode: 0o755,
    });
    const noInterpreter = join(home, "no-interpreter");
    writeFileSync(noInterpreter, "#!/nowhere/sh\n", { mode: 0o755 });
    const unusable = {
      rc: 5,
      exitReason: `${noLibrary} cannot be run: libpvfs2.so.2: cannot open`,
    };
    expect(await agent.run("start", { parameters: { daemon: noLibrary } })).toMatchObject(unusable);
    expect(await agent.run("start", { parameters: { checkutil: noLibrary } })).toMatchObject(
      unusable,
    );
    expect(await agent.rc("monitor")).toBe(0);
    expect(await agent.run("monitor", { parameters: { checkutil: noLibrary } })).toMatchObject(
      unusable,
    );
    const missing = await agent.run("monitor", { parameters: { checkutil: noInterpreter } });
    expect(missing).toMatchObject({
      rc: 5,
      exitReason: expect.stringContaining(`${noInterpreter} cannot be run`),
    });
    await agent.rc("stop");
  });

  test.each([
    { name: "no file system configuration", parameters: { fsconfig: "" }, rc: 6 },
    { name: "no address", parameters: { ip: "" }, rc: 6 },
    { name: "a relative pid file", parameters: { pidfile: "pid" }, rc: 6 },
    { name: "port 0", parameters: { port: "0" }, rc: 6 },
    { name: "port 65536", parameters: { port: "65536" }, rc: 6 },
    { name: "a port with a sign", parameters: { port: "-5" }, rc: 6 },
    {
      name: "a configuration that is not on this node",
      parameters: { fsconfig: "/nowhere/fs.conf" },
      rc: 2,
    },
    {
      name: "a server configuration that is not on this node",
      parameters: { serverconfig: "/nowhere/s.conf" },
      rc: 2,
    },
    {
      name: "a server that is not installed",
      parameters: { daemon: "/nowhere/pvfs2-server" },
      rc: 5,
    },
    {
      name: "a check utility that is not installed",
      parameters: { checkutil: "no-such-program" },
      rc: 5,
    },
  ])("validate-all and start refuse $name with $rc", async ({ parameters, rc }) => {
    await newServer();
    expect([
      await agent.rc("validate-all", { parameters }),
      await agent.rc("start", { parameters }),
    ]).toEqual([rc, rc]);
  });

  test("accepts the two configuration files of old PVFS2 releases", async () => {
    await newServer();
    writeFileSync(join(home, "old.conf"), "<Filesystem>\n Name pvfs2-fs\n</Filesystem>\n");
    writeFileSync(
      join(home, "server.conf"),
      `StorageSpace ${home}/old\nHostID "tcp://127.0.0.1:${port}"\n`,
    );
    const parameters = {
      alias: "",
      fsconfig: join(home, "old.conf"),
      serverconfig: join(home, "server.conf"),
    };
    expect([
      await agent.rc("start", { parameters }),
      await agent.rc("monitor", { parameters }),
      await agent.rc("stop", { parameters }),
    ]).toEqual([0, 0, 0]);
  });
});

test.each([
  { type: "PVFS2", task: "monitor", program: "perl" },
  { type: "PVFS2", task: "stop", program: "perl" },
  { type: "DemoAddress", task: "start", program: "flock" },
  { type: "DemoFilesystem", task: "start", program: "flock" },
])(
  "$task of $type returns not installed if $program is missing",
  async ({ type, task, program }) => {
    const home = mkdtempSync(join(dir, "bare-"));
    const env = {
      PATH: "/nowhere",
      HA_RSCTMP: home,
      OCF_RESKEY_CRM_meta_on_node: "node1",
      OCF_RESKEY_ip: "127.0.0.205",
      OCF_RESKEY_fsconfig: join(home, "fs.conf"),
      OCF_RESKEY_statedir: home,
      OCF_RESKEY_device: home,
      OCF_RESKEY_directory: join(home, "mnt"),
    };
    const command = join(OCF, "quorate", type);
    const { code, stderr } = await runProcess({ command, args: [task], env, timeoutMs: 20_000 })
      .result;
    expect({ code, stderr }).toEqual({
      code: 5,
      stderr: expect.stringContaining(`ocf-exit-reason:${program} cannot be run`),
    });
  },
);

/** Simulates a power-off: kills all of the node's processes and waits until they are gone. */
async function switchOff(node: string): Promise<void> {
  const pids = ours(node);
  for (const pid of pids) process.kill(pid, "SIGKILL");
  await vi.waitUntil(() => pids.every((pid) => !existsSync(`/proc/${pid}`)), {
    timeout: 30_000,
    interval: 5,
  });
}

describe.each(["DemoAddress", "DemoFilesystem"])("%s", (type) => {
  function make(): Agent {
    const home = mkdtempSync(join(dir, "demo-"));
    mkdirSync(join(home, "disk"));
    return new Agent(type, {
      ip: "127.0.0.203",
      statedir: home,
      device: join(home, "disk"),
      directory: join(home, "mnt/a"),
      fstype: "demo",
    });
  }

  test("starts, monitors and stops; all actions are idempotent", async () => {
    const agent = make();
    const tasks = [
      "validate-all",
      "stop",
      "monitor",
      "start",
      "start",
      "monitor",
      "stop",
      "stop",
      "monitor",
    ];
    const codes = [];
    for (const task of tasks) codes.push(await agent.rc(task));
    expect(codes).toEqual([0, 0, 7, 0, 0, 0, 0, 0, 7]);
  });

  test("refuses a second owner until the first stops or is powered off", async () => {
    const agent = make();
    expect(await agent.rc("start", { node: "node2" })).toBe(0);
    const refused = await agent.run("start", { node: "node5" });
    expect(refused).toMatchObject({ status: "done", rc: 1 });
    expect(refused.exitReason).toContain("node2/r holds it");
    expect([
      await agent.rc("monitor", { node: "node5" }),
      await agent.rc("stop", { node: "node5" }),
      await agent.rc("monitor", { node: "node2" }),
    ]).toEqual([7, 0, 0]);
    await switchOff("node2");
    expect([
      await agent.rc("start", { node: "node5" }),
      await agent.rc("monitor", { node: "node5" }),
      await agent.rc("monitor", { node: "node2" }),
    ]).toEqual([0, 0, 7]);
    expect(await agent.rc("stop", { node: "node5" })).toBe(0);
  });

  test("wrong parameters are refused", async () => {
    expect(
      await make().rc("validate-all", { parameters: { ip: "10.0.0.1", device: "disk" } }),
    ).toBe(6);
    expect(
      await make().rc("start", { parameters: { statedir: "/nowhere", device: "/nowhere/disk" } }),
    ).toBe(2);
  });
});

test("DemoFilesystem shows the disk's files at the mount point, and fails if the link is lost", async () => {
  const home = mkdtempSync(join(dir, "fs-"));
  mkdirSync(join(home, "disk"));
  writeFileSync(join(home, "disk/file"), "content");
  const agent = new Agent("DemoFilesystem", {
    device: join(home, "disk"),
    directory: join(home, "mnt"),
  });
  symlinkSync("/nowhere", join(home, "mnt")); // left by a node that was switched off
  expect(await agent.rc("start")).toBe(0);
  expect(readFileSync(join(home, "mnt/file"), "utf8")).toBe("content");
  rmSync(join(home, "mnt"));
  expect(await agent.rc("monitor")).toBe(1);
  expect(await agent.rc("stop")).toBe(0);
  mkdirSync(join(home, "mnt/occupied"), { recursive: true });
  expect(await agent.rc("start")).toBe(2);
  expect(await agent.rc("monitor")).toBe(7);
});

describe.each([
  "PVFS2",
  "PVFS2-notify",
  "IPaddr2",
  "DemoAddress",
  "DemoFilesystem",
  "Filesystem",
  "Filesystem-qla-monitor",
])("meta-data of %s", (type) => {
  test("parses, and lists the mandatory actions with timeouts", () => {
    const metaData = parseMetaData(
      execFileSync(join(OCF, "quorate", type), ["meta-data"], { encoding: "utf8" }),
    );
    expect(metaData.ok && metaData.value.name).toBe(type);
    const actions = metaData.ok ? metaData.value.actions : [];
    for (const name of ["start", "stop", "monitor", "meta-data"])
      expect(actions.find((action) => action.name === name)?.timeoutMs).toBeGreaterThan(0);
  });

  // ocf-tester calls xmllint, which Debian's resource-agents package does not depend on
  const hasTester = existsSync("/usr/sbin/ocf-tester") && existsSync("/usr/bin/xmllint");
  // Skipped without root and ocf-tester
  test.runIf(hasTester && process.getuid?.() === 0)("passes ocf-tester", async () => {
    const home = mkdtempSync("/tmp/quorate-ocf-tester-");
    const [port] = await freePorts(1);
    mkdirSync(join(home, "disk"));
    const powermt = join(home, "powermt");
    writeFileSync(
      powermt,
      "#!/bin/sh\necho '   1 qla2xxx   sda   SP A0   active  alive   0   0'\n",
      { mode: 0o755 },
    );
    writeFileSync(
      join(home, "fs.conf"),
      `Alias s tcp://127.0.0.1:${port}\nStorageSpace ${home}/space\n`,
    );
    const parameters = {
      ip: type === "PVFS2" ? "127.0.0.1" : "127.0.0.204",
      statedir: home,
      device: join(home, "disk"),
      directory: join(home, "mnt"),
      options: "bind",
      fsconfig: join(home, "fs.conf"),
      alias: "s",
      port: String(port),
      pidfile: join(home, "pid"),
      daemon: join(STANDIN, "pvfs2-standin-server"),
      checkutil: join(STANDIN, "pvfs2-standin-check"),
      firsthost: hostname(),
      powermt,
    };
    const options = Object.entries(parameters).flatMap(([name, value]) => [
      "-o",
      `${name}=${value}`,
    ]);
    try {
      expect(
        execFileSync("/usr/sbin/ocf-tester", ["-n", "t", ...options, join(OCF, "quorate", type)], {
          encoding: "utf8",
        }),
      ).toContain("passed all tests");
    } finally {
      rmSync(home, { recursive: true, force: true });
    }
  });
});
