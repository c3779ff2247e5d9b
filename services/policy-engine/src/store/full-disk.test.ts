/** Runs a whole node with its data directory on a small tmpfs, and fills that file system. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createRpcClient, unaryCall } from "@quorate/runtime";
import {
  type ApplyRequestProto,
  CibServiceClient,
  PolicyServiceClient,
  type SetAttributeRequestProto,
  cibOperationToProto,
} from "@quorate/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { programFile } from "@quorate/fixtures/program-file";

const MOUNT = ["--mount", "--propagation", "private"];
const canMount = process.getuid?.() === 0 && spawnSync("unshare", [...MOUNT, "true"]).status === 0;
const POLL_OPTIONS = { timeout: 90_000, interval: 200 };

let dir: string;
let nats: NatsServerHandle;
let node: ChildProcess;
let log = "";

beforeAll(async () => {
  if (!canMount) return;
  dir = mkdtempSync(join(tmpdir(), "quorate-full-"));
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const [port] = await freePorts(1);
  nats = await startNatsServer({
    binary,
    dir: join(dir, "nats"),
    name: "s",
    cluster: "t",
    listen: `127.0.0.1:${port}`,
    clusterListen: null,
    routes: [],
    storeDir: join(dir, "nats"),
  });
  for (const name of ["data", "run"]) mkdirSync(join(dir, name));
  writeFileSync(join(dir, "key"), "k".repeat(32), { mode: 0o600 });
  writeFileSync(
    join(dir, "quorate.yaml"),
    JSON.stringify({
      cluster: "t",
      node: "n1",
      nodes: [{ name: "n1", address: "127.0.0.1" }],
      nats: { servers: [nats.url] },
      paths: { data: join(dir, "data"), run: join(dir, "run"), keyFile: join(dir, "key") },
    }),
  );
  const main = programFile(join(import.meta.dirname, "../../../node/src/main.ts"));
  const script = `mount -t tmpfs -o size=160m none '${dir}/data' && exec '${process.execPath}' --conditions=@quorate/source '${main}'`;
  const env = {
    PATH: process.env["PATH"],
    NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
    QUORATE_CONFIG: join(dir, "quorate.yaml"),
  };
  node = spawn("unshare", [...MOUNT, "sh", "-c", script], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  node.stdout!.on("data", (chunk: Buffer) => void (log += chunk.toString()));
});

afterAll(async () => {
  if (!canMount) return;
  node?.kill("SIGKILL");
  await nats?.kill();
  rmSync(dir, { recursive: true, force: true });
});

// Skipped without root and private namespaces
test.runIf(canMount)(
  "a node with a full disk warns, survives a failed write, and recovers when space is freed",
  async () => {
    const address = `unix:${dir}/run/policy-engine.sock`;
    const policy = createRpcClient(PolicyServiceClient, address);
    const cib = createRpcClient(CibServiceClient, address);
    const outcomeOf = (call: Promise<unknown>): Promise<string> =>
      call.then(
        () => "done",
        ({ code }: { code: string }) => code,
      );
    const note = (length: number): Promise<string> => {
      const request: SetAttributeRequestProto = {
        node: "n1",
        name: "note",
        value: "x".repeat(length),
      };
      return outcomeOf(unaryCall(policy, "setAttribute", request, 5_000));
    };
    const change = (): Promise<string> => {
      const xml = `<primitive id="a" class="ocf" provider="heartbeat" type="Dummy"/>`;
      const operation = cibOperationToProto({
        kind: "create",
        section: "resources",
        xml,
        parentId: null,
      });
      return outcomeOf(
        unaryCall(cib, "apply", { operation, by: "test" } satisfies ApplyRequestProto, 5_000),
      );
    };
    try {
      await expect.poll(() => note(10), POLL_OPTIONS).toBe("done");
      const file = `/proc/${node.pid}/root${dir}/data/other`;
      const fill = (): unknown => spawnSync("dd", ["if=/dev/zero", `of=${file}`, "bs=64k"]);
      fill();
      const { status } = await unaryCall(policy, "status", {}, 60_000);
      expect(status?.warnings[0]).toMatch(/^THE DISK IS FULL: .* 0 MiB left/);
      expect([await change(), await note(20)], "no new change, but entries go on").toEqual([
        "QUORATE_STORE_FAILED",
        "done",
      ]);

      for (let count = 0; count < 40 && !log.includes("will restart after a pause"); count += 1)
        await note(700_000);
      expect(log).toContain("will restart after a pause");
      expect(node.exitCode, "the process with membership and executor lives").toBeNull();

      rmSync(file);
      await expect.poll(() => note(30), POLL_OPTIONS).toBe("done");
      await expect.poll(change, POLL_OPTIONS).toBe("done");
      expect(node.exitCode).toBeNull();
    } finally {
      policy.close();
      cib.close();
    }
  },
  240_000,
);
