/** The SAN of the PVFS2 guide: loop devices that every machine sees, and their faults. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { setLoopDead } from "../../testbed/loop-devices.ts";
import { mustRun } from "../../testbed/run-setup-command.ts";

/** Differs from the guide's label, which machines of other tests look for in the host's /dev. */
export const LABEL = "lun-";

export interface Lun {
  readonly device: string;
  /** Lines for tmpfiles.d that create its device files, since the machines have no udev. */
  readonly deviceFiles: string;
  setDead(isDead: boolean): void;
  remove(): void;
}

/**
 * Discards what a machine has not yet written to its LUNs, with EXT4_IOC_SHUTDOWN. Killing its
 * processes is not enough, because the host's kernel would still flush the page cache.
 */
export const DROP_UNWRITTEN = String.raw`perl -ne 'm{ (/san/\d) } or next; $no_flush = pack "L", 2;
  open D, "<", $1 and ioctl D, 0x8004587D, $no_flush or die $!' /proc/mounts`;

/** Returns a command that takes all but 300 MB of a file system at once, and the rest at 20 MB/s. */
export function fillUp(directory: string): string {
  return `fallocate -l $(($(stat -f -c '%f * %S' ${directory}) - 300000000)) ${directory}/ballast
    perl -e 'open F, ">>", shift or die $!; select undef, undef, undef, 0.05
      while syswrite F, "x" x 1e6; 1 while syswrite F, "x" x 1024' ${directory}/ballast`;
}

export function makeLun(dir: string, number: number, size = "2G"): Lun {
  const image = join(dir, `lun${number}.img`);
  mustRun("truncate", ["-s", size, image]);
  const device = mustRun("losetup", ["-f", "--show", image]).trim();
  const { rdev } = statSync(device);
  const id = `${(rdev >> 8) & 0xfff}:${(rdev & 0xff) | ((rdev >> 12) & ~0xff)}`;
  return {
    device,
    deviceFiles: [
      `b ${device} 660 - - - ${id}\n`,
      `L /dev/mapper/lun${number} - - - - ${device}\n`,
      `L /dev/disk/by-label/${LABEL}${number} - - - - ${device}\n`,
    ].join(""),
    setDead: (isDead) => setLoopDead(device, isDead),
    remove: () => void mustRun("losetup", ["-d", device]),
  };
}
