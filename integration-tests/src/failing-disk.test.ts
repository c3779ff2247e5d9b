/**
 * Makes the commits of a running policy-engine fail inside lmdb, which a full disk does not: the
 * space reserve refuses those writes first. The process must pause its engine, and resume.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRpcClient, unaryCall } from "@quorate/runtime";
import { PolicyServiceClient, type SetAttributeRequestProto } from "@quorate/wire";
import { beforeAll, describe, expect, onTestFailed, onTestFinished, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findNatsServer, startNatsServer } from "@quorate/fixtures/nats-server";
import { enableLoopback } from "./debian-servers/packages.ts";
import { type OwnProgram, installation } from "@quorate/fixtures/installation";

const POLL = { timeout: 90_000, interval: 100 };
const PAUSE = "will restart after a pause";
const HAS_MOUNTS = process.env["QUORATE_TEST_KIND"] === "namespaces";

/** Shell commands. `$dir` is the test's directory, and `$pid` the process of the policy-engine. */
const FAULTS = [
  {
    name: "a file size limit",
    isPossible: true,
    errno: "EFBIG",
    setUp: "true",
    begin: "prlimit --pid $pid --fsize=8192:",
    end: "prlimit --pid $pid --fsize=unlimited:",
    tearDown: "true",
  },
  {
    // The device fails every write to a block that its backing file cannot allocate.
    name: "a block device that fails writes",
    isPossible: HAS_MOUNTS,
    errno: "E(IO|NOSPC)",
    setUp: `mkdir $dir/pool; mount -t tmpfs -o size=64m none $dir/pool
      truncate -s 1G $dir/pool/disk; mkfs.ext4 -q -O ^has_journal -N 64 $dir/pool/disk
      mount -o loop $dir/pool/disk $dir/data/policy-engine`,
    begin: `sync -f $dir/data/policy-engine; fallocate --dig-holes $dir/pool/disk
      cat /dev/zero >$dir/pool/filler || true`,
    end: "rm $dir/pool/filler",
    tearDown: "umount --lazy $dir/data/policy-engine $dir/pool",
  },
];

async function configure(dir: string): Promise<void> {
  const binary = await findNatsServer(installation.cacheDir);
  const [port] = await freePorts(1);
  const nats = await startNatsServer({
    binary,
    dir: join(dir, "nats"),
    name: "s",
    cluster: "t",
    listen: `127.0.0.1:${port}`,
    clusterListen: null,
    routes: [],
    storeDir: join(dir, "nats"),
  });
  onTestFinished(() => nats.kill());
  for (const name of ["data/policy-engine", "run"]) mkdirSync(join(dir, name), { recursive: true });
  writeFileSync(join(dir, "key"), "k".repeat(32), { mode: 0o600 });
  const config = {
    cluster: "t",
    node: "n1",
    nodes: [{ name: "n1", address: "127.0.0.1" }],
    nats: { servers: [nats.url] },
    paths: { data: join(dir, "data"), run: join(dir, "run"), keyFile: join(dir, "key") },
  };
  writeFileSync(join(dir, "quorate.yaml"), JSON.stringify(config));
}

function startService(dir: string, service: OwnProgram) {
  const env = { PATH: process.env["PATH"], QUORATE_CONFIG: join(dir, "quorate.yaml") };
  const child = spawn(process.execPath, [installation.program(service)], { env });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  let log = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (log += text));
  const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
  return { pid: child.pid, log: () => log, hasEnded };
}

beforeAll(enableLoopback);

describe.each([
  { layout: "separate services", main: "policy-engine", others: ["membership", "executor"] },
  { layout: "quorate-node", main: "node", others: [] },
] as const)("$layout", ({ main, others }) => {
  test.for(FAULTS)(
    "the policy-engine pauses on $name, and resumes in the same process",
    { timeout: 240_000 },
    async (fault, { skip }) => {
      skip(!fault.isPossible);
      const dir = mkdtempSync(join(tmpdir(), "quorate-failing-"));
      onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
      await configure(dir);
      const run = (script: string, pid?: number): void => {
        const env = { PATH: process.env["PATH"], dir, pid: String(pid) };
        execFileSync("sh", ["-ec", script], { env, stdio: "pipe", timeout: POLL.timeout });
      };
      run(fault.setUp);
      onTestFinished(() => run(fault.tearDown));
      const engine = startService(dir, main);
      for (const service of others) startService(dir, service);
      const policy = createRpcClient(PolicyServiceClient, `unix:${dir}/run/policy-engine.sock`);
      onTestFinished(() => policy.close());
      const isWritten = (value: string): Promise<boolean> => {
        const request: SetAttributeRequestProto = { node: "n1", name: "note", value };
        return unaryCall(policy, "setAttribute", request, 5_000).then(
          () => true,
          () => false,
        );
      };

      onTestFailed(() => void process.stderr.write(engine.log()));
      await expect.poll(() => isWritten("before"), POLL).toBe(true);
      run(fault.begin, engine.pid);
      expect(await isWritten("x".repeat(500_000))).toBe(false);
      await expect.poll(() => engine.hasEnded() || engine.log().includes(PAUSE), POLL).toBe(true);
      if (!engine.hasEnded()) run(fault.end, engine.pid);
      await expect.poll(async () => engine.hasEnded() || isWritten("after"), POLL).toBe(true);
      expect(engine.hasEnded()).toBe(false);
      expect(engine.log()).toMatch(new RegExp(`cannot be written: .*\\(${fault.errno}\\)`));
    },
  );
});
