/** A separate loop device for /var/lib/quorate, so that a test can stall its writes. */
import { execFile, spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, rmSync, rmdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { loopDevicesIn } from "../../testbed/loop-devices.ts";
import { until } from "../../testbed/until.ts";

const run = promisify(execFile);
const SIZE = "512M";
const RELEASE_MS = 30_000;
const IMAGE_SUFFIX = ".data.img";

export interface DataDisk {
  /** The mount point on the host. The machine bind-mounts this directory when it boots. */
  readonly path: string;
  /** Blocks every write until `thaw`. Reads still work. */
  freeze(): Promise<void>;
  /** Does nothing if the disk is not frozen. */
  thaw(): Promise<void>;
  /** Makes the file system read-only, as ext4 does after an error. This lasts until `repair`. */
  abort(): Promise<void>;
  /** Checks the file system, and mounts it again. The machine must be off. */
  repair(): Promise<void>;
  remove(): Promise<void>;
}

/**
 * Creates the disk. The paths of the image file and of the mount point are `base` plus a suffix.
 */
export async function makeDataDisk(base: string): Promise<DataDisk> {
  const [image, path] = [`${base}${IMAGE_SUFFIX}`, `${base}.data`];
  await run("truncate", ["-s", SIZE, image]);
  await run("mkfs.ext4", ["-q", "-F", "-m", "0", image]);
  mkdirSync(path, { recursive: true });
  await run("mount", ["-o", "loop", image, path]);
  rmdirSync(join(path, "lost+found"));
  chmodSync(path, 0o700);
  let isFrozen = false;
  // Changes wait for each other, because a power cut thaws the disk at any moment
  let previous: Promise<unknown> = Promise.resolve();
  const setFrozen = (wanted: boolean): Promise<void> => {
    const change = previous.then(async () => {
      if (isFrozen !== wanted) await run("fsfreeze", [wanted ? "--freeze" : "--unfreeze", path]);
      isFrozen = wanted;
    });
    previous = change.catch(() => undefined); // the caller gets the error
    return change;
  };
  const thaw = (): Promise<void> => setFrozen(false);
  return {
    path,
    freeze: () => setFrozen(true),
    thaw,
    async abort() {
      await run("mount", ["-o", "remount,errors=remount-ro,abort", path]);
    },
    async repair() {
      await run("umount", [path]);
      // The kernel releases the mounts of a machine a moment after its power cut
      const isReleased = (): boolean =>
        loopDevicesIn(dirname(image)).every(({ file }) => file !== image);
      await until(`${image} to be released`, isReleased, { timeoutMs: RELEASE_MS });
      // The exit code 1 means that errors were corrected
      await run("sh", ["-c", 'e2fsck -p "$1" || [ $? = 1 ]', "sh", image]);
      await run("mount", ["-o", "loop", image, path]);
    },
    async remove() {
      await thaw();
      await run("umount", ["--lazy", path]);
      rmSync(image);
    },
  };
}

/**
 * Thaws the data disks that a killed test run left in `dir`. A frozen file system stays frozen even
 * when it is unmounted, and a process that is blocked on it cannot be killed.
 */
export function thawDataDisks(dir: string): void {
  const script = 'mount "$1" "$2" && fsfreeze --unfreeze "$2"';
  for (const { device, file } of loopDevicesIn(dir)) {
    // fsfreeze fails if the disk is not frozen, which is harmless
    if (file.includes(IMAGE_SUFFIX)) {
      spawnSync("unshare", ["--mount", "sh", "-c", script, "sh", device, dir]);
    }
  }
}
