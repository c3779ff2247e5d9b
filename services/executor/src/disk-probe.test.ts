/** Probes a real ext4 file system on a loop device, which needs root. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { openStore, systemClock, systemTimers } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createDiskProbe } from "./disk-probe.ts";

const MOUNT = "truncate -s 16M image && mkfs.ext4 -q image && mkdir disk && mount image disk";
const NO_TIMEOUT = { nowMs: () => 0, after: () => () => {} };

let cwd = "";
let directory = "";
const shell = (command: string): string =>
  execFileSync("sh", ["-c", command], { cwd, encoding: "utf8" }).trim();

beforeEach(async ({ skip }) => {
  cwd = mkdtempSync(join(tmpdir(), "quorate-probe-"));
  if (spawnSync("sh", ["-c", MOUNT], { cwd }).status !== 0) skip("cannot mount a loop device");
  directory = join(cwd, "disk", "executor");
  await openStore(directory).close();
});
afterEach(() => {
  spawnSync("umount", ["--lazy", "disk"], { cwd });
  rmSync(cwd, { recursive: true, force: true });
});

async function isInDoubt(): Promise<boolean> {
  let doubts = 0;
  await createDiskProbe({ directory, timers: NO_TIMEOUT, onDoubt: () => void (doubts += 1) })();
  return doubts > 0;
}

test("a probe reads from the device although the file is cached", async () => {
  const stat = `/sys/block/${basename(shell("findmnt -no SOURCE disk"))}/stat`;
  const reads = (): number => Number.parseInt(readFileSync(stat, "latin1"), 10);
  const before = reads();
  expect(await isInDoubt()).toBe(false);
  await expect.poll(reads).toBeGreaterThan(before);
});

test.each(["ro", "abort"])("a disk that was remounted with %s is in doubt", async (option) => {
  spawnSync("mount", ["-o", `remount,${option}`, "disk"], { cwd });
  expect(await isInDoubt()).toBe(true);
});

test("a frozen disk is in doubt", async () => {
  const { promise: doubt, resolve } = Promise.withResolvers<string>();
  const timers = systemTimers(systemClock);
  shell("fsfreeze --freeze disk");
  const probing = createDiskProbe({ directory, timers, onDoubt: () => resolve("doubt") })();
  const first = await Promise.race([doubt, probing]);
  shell("fsfreeze --unfreeze disk");
  await probing;
  expect(first).toBe("doubt");
});
