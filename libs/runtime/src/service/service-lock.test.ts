import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { type Server, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../logger.ts";
import { lockService, lockServices } from "./service-lock.ts";

let dir: string;
const children: ChildProcess[] = [];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-lock-"));
  mkdirSync(join(dir, "run"));
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill("SIGKILL");
  rmSync(dir, { recursive: true, force: true });
});

const lock = (service = "executor"): ReturnType<typeof lockService> =>
  lockService(options(service));

function options(service: string): Parameters<typeof lockService>[0] {
  const paths = { data: join(dir, "data"), run: join(dir, "run") } as never;
  return { service, config: { node: "n1", paths }, log: silentLogger };
}

interface Contender {
  readonly child: ChildProcess;
  readonly said: string;
}

/**
 * Spawns a process that tries the lock and prints the outcome. On success it starts a child that
 * outlives it.
 */
async function contender(): Promise<Contender> {
  const url = (file: string): string => JSON.stringify(new URL(file, import.meta.url).href);
  const script = `
    import { spawn } from "node:child_process";
    import { lockService } from ${url("service-lock.ts")};
    import { silentLogger as log } from ${url("../logger.ts")};
    const config = ${JSON.stringify(options("executor").config)};
    const lock = lockService({ service: "executor", config, log });
    const said = await lock.then(() => "locked", (error) => error.code);
    if (said === "locked") spawn("sleep", ["3"], { detached: true, stdio: "ignore" }).unref();
    process.stdout.write(said);
    setInterval(() => {}, 1_000);`;
  const args = ["--conditions=@quorate/source", "--input-type=module", "-e", script];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  children.push(child);
  const said = await new Promise<string>((resolve) => {
    child.stdout.once("data", (chunk: Buffer) => resolve(chunk.toString()));
  });
  return { child, said };
}

test("one of several processes gets the lock, until it dies; its children do not keep it", async () => {
  const all = await Promise.all([contender(), contender(), contender()]);
  expect(all.map(({ said }) => said).toSorted()).toEqual([
    "QUORATE_EXISTS",
    "QUORATE_EXISTS",
    "locked",
  ]);
  const { child } = all.find(({ said }) => said === "locked")!;
  const proof = `process ${child.pid} holds ${dir}/data/executor.lock`;
  await expect(lock()).rejects.toMatchObject({
    code: "QUORATE_EXISTS",
    message: `the executor of n1 is already running: ${proof}. Nothing was changed`,
  });
  const exited = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await exited;
  (await lock()).release();
  (await lock()).release();
});

test("each service has a lock of its own", async () => {
  const locks = [await lock("executor"), await lock("notifier")];
  await expect(lock("notifier")).rejects.toMatchObject({ code: "QUORATE_EXISTS" });
  for (const each of locks) each.release();
});

test("a process takes the locks of all its services, or none", async () => {
  const { service: _, ...rest } = options("");
  const services = ["membership", "executor", "notifier"];
  const one = await lock("executor");
  await expect(lockServices({ services, ...rest })).rejects.toMatchObject({
    code: "QUORATE_EXISTS",
    message: expect.stringContaining(
      `the executor of n1 is already running: process ${process.pid}`,
    ),
  });
  (await lock("membership")).release();
  one.release();
  const all = await lockServices({ services, ...rest });
  for (const service of services)
    await expect(lock(service)).rejects.toMatchObject({ code: "QUORATE_EXISTS" });
  all.release();
  for (const service of services) (await lock(service)).release();
});

test("detects a process without a lock by its socket", async () => {
  const path = join(dir, "run/executor.sock");
  const server: Server = await new Promise((resolve) => {
    const listening = createServer().listen(path, () => resolve(listening));
  });
  await expect(lock()).rejects.toMatchObject({
    code: "QUORATE_EXISTS",
    message: expect.stringContaining(path),
  });
  expect(readdirSync(dir)).toEqual(["run"]);
  server.close();
});

test("the service continues without a lock if the directory is not writable", async () => {
  writeFileSync(join(dir, "data"), "no directory");
  (await lock()).release();
});
