/** Liveness signals between separate services, through files on a tmpfs. */
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { restartService } from "./testbed/rolling-upgrade.ts";
import { SIGNALLING, ServiceLiveness, TOLERANT } from "./testbed/service-liveness.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

let cluster: TestCluster;
let liveness: ServiceLiveness;

describe.runIf(KIND === "namespaces")("two nodes", { timeout: 5 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    cluster = await startTestCluster({
      nodes: 2,
      groups: 0,
      properties: TOLERANT,
      programs: "services",
    });
    liveness = await ServiceLiveness.observe(cluster);
  });
  afterAll(async () => {
    await liveness?.close();
    await cluster?.close();
  });
  afterEach(() => expect(liveness.losses()).toEqual([]));

  test.each(SIGNALLING)("the peer sees a hung %s, and a killed one", async (service) => {
    await liveness.hang(service);
    await liveness.kill(service);
    await expect.poll(() => liveness.writers(), { timeout: STEP_TIMEOUT_MS }).toEqual(SIGNALLING);
  });

  test.runIf(existsSync("/proc/self/ns/time"))(
    "a container finds the same records, unless it has another clock",
    () => {
      const id = recordsIdIn([]);
      expect(recordsIdIn(["--pid", "--mount-proc", "--ipc", "--time"])).toBe(id);
      expect(recordsIdIn(["--time", "--monotonic=1000"])).not.toBe(id);
    },
  );

  test("a full run directory changes nothing", async () => {
    fillRunDirectory();
    await liveness.rests();
    expect(await liveness.writers()).toEqual(SIGNALLING);
  });

  test("signals become messages when their files cannot be written", async () => {
    const takeSpace = () => {
      for (const service of SIGNALLING) truncateSync(liveness.fileOf(service));
      fillRunDirectory();
      return liveness.writers();
    };
    // A service may take its page back first
    await expect.poll(takeSpace, { timeout: STEP_TIMEOUT_MS }).toEqual([]);
    await liveness.hang("membership");
    await liveness.hang("executor");
  });

  test("membership starts without its files in a full run directory", async () => {
    for (const service of SIGNALLING) rmSync(liveness.fileOf(service));
    await restartService(cluster, "node2", "membership");
    await liveness.hang("membership");
    await liveness.rests();
    expect(existsSync(liveness.fileOf("executor"))).toBe(false);
  });
});

function fillRunDirectory(): void {
  const block = Buffer.alloc(1_048_576);
  expect(() => {
    for (let mb = 0; mb < 256; mb++) appendFileSync(join(liveness.run, "ballast"), block);
  }).toThrow("ENOSPC");
}

function recordsIdIn(namespaces: readonly string[]): string {
  const module = join(installation.root, "libs/runtime/src/service/liveness-files.ts");
  const code = `const [, module, run] = process.argv;
    console.log(require(module).openSignalFiles({ run, log: console, creates: false }).id)`;
  const node = [process.execPath, "-C", "@quorate/source", "-e", code, module, liveness.run];
  const options = { encoding: "utf8", timeout: STEP_TIMEOUT_MS } as const;
  return execFileSync("unshare", [...namespaces, "--fork", ...node], options);
}
