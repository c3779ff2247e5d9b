/** A separate loop device for /var/lib/quorate, so that a test can stall its writes. */
import { execFile, spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, rmSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { loopDevicesIn } from "../../testbed/loop-devices.ts";

const run = promisify(execFile);
const SIZE = "512M";
const IMAGE_SUFFIX = ".data.img";

export interface DataDisk {
  /** The mount point on the host. The machine bind-mounts this directory when it boots. */
  readonly path: string;
  /** Blocks every write until `thaw`. Reads still work. */
  freeze(): Promise<void>;
  /** Does nothing if the disk is not frozen. */
  thaw(): Promise<void>;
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
  const thaw = async (): Promise<void> => {
    if (!isFrozen) return;
    isFrozen = false;
    await run("fsfreeze", ["--unfreeze", path]);
  };
  return {
    path,
    async freeze() {
      await run("fsfreeze", ["--freeze", path]);
      isFrozen = true;
    },
    thaw,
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
