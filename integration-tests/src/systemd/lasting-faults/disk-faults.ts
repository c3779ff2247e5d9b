/** Faults of the disk with /var/lib/quorate. */
import { execFile } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { expect } from "vitest";
import type { DataDisk } from "../machines/data-disk.ts";
import { type Injector, allOf, repeatDuring } from "./injector.ts";

const run = promisify(execFile);
const PROBE = "probe";
const PROBE_BYTES = 64 * 1024;
const BALLAST = "ballast";
/** Takes all free blocks. Preallocation is quick, but leaves the blocks that ext4 holds back. */
const FILL = `fallocate --length 1G "$1.1"; cat /dev/zero >>"$1.2"; true`;
const REFILL_MS = 1_000;
/** A slow disk is frozen for this long, and then accepts the waiting writes. */
const SLOW_WRITE_MS = 2_000;
const STALL_MS = 1_000;

/** A runaway writer takes all free space. The blocks that the stores have reserved stay theirs. */
export const fillDisk: Injector = async ({ victim }, work) => {
  const disk = victim.dataDisk();
  const ballast = join(disk.path, BALLAST);
  const fill = (): Promise<unknown> => run("sh", ["-c", FILL, "sh", ballast]);
  try {
    await fill();
    await expect(write(disk)).rejects.toThrow("ENOSPC");
    await repeatDuring(async (pause) => {
      await Promise.all([fill(), pause(REFILL_MS)]);
    }, work);
  } finally {
    await Promise.all([rm(`${ballast}.1`), rm(`${ballast}.2`)]);
  }
};

export const makeDiskReadOnly: Injector = async ({ victim, bmc }, work) => {
  const disk = victim.dataDisk();
  try {
    await disk.abort();
    await expect(write(disk)).rejects.toThrow("EROFS");
    await work();
  } finally {
    await bmc.overrideDuring({ powerOn: () => Promise.resolve() }, async () => {
      await victim.powerCut();
      await disk.repair();
    });
  }
};

export const slowDisk: Injector = ({ victim }, work) =>
  repeatDuring(
    (pause) => victim.stallDiskDuring(() => pause(SLOW_WRITE_MS)),
    () => allOf([work(), expectSlowWrites(victim.dataDisk())]),
  );

export const hangDisk: Injector = ({ victim, bmc }, work) => {
  const disk = victim.dataDisk();
  // A power cut thaws the disk, so that the blocked processes can exit
  const powerOn = (): Promise<void> => disk.freeze().then(() => victim.powerOn());
  return victim.stallDiskDuring(() =>
    bmc.overrideDuring({ powerOn }, () => allOf([work(), expectStall(disk)])),
  );
};

async function expectSlowWrites(disk: DataDisk): Promise<void> {
  await sleep(SLOW_WRITE_MS / 4);
  const beganAtMs = performance.now();
  await write(disk);
  expect(performance.now() - beganAtMs, "the time of a write").toBeGreaterThan(STALL_MS);
}

async function expectStall(disk: DataDisk): Promise<void> {
  const first = await Promise.race([write(disk).then(() => "written"), sleep(STALL_MS, "stalled")]);
  expect(first).toBe("stalled");
}

function write({ path }: DataDisk): Promise<void> {
  return writeFile(join(path, PROBE), Buffer.alloc(PROBE_BYTES), { flag: "a" });
}
