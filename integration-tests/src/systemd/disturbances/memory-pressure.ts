/**
 * Applies memory pressure to one machine whose executables are on a slow disk. Test machines keep
 * their files in tmpfs, from which the kernel evicts nothing, so Quorate is first moved to a block
 * device. Needs the memory and blkio controllers of cgroup v1.
 *
 * Under a memory limit, the kernel evicts running code only when the machine is almost out of
 * memory. The test therefore sets a limit that leaves some memory free, and forces the kernel to
 * reclaim memory at intervals.
 */
import { execFile, execFileSync } from "node:child_process";
import { accessSync, constants, mkdirSync, readFileSync, readlinkSync } from "node:fs";
import { rmSync, rmdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { SystemdMachine } from "../machines/machine.ts";

const MEMORY = "/sys/fs/cgroup/memory";
const BLKIO = "/sys/fs/cgroup/blkio";
const READS_PER_SECOND = 150;
/** Memory left for programs and the page cache under pressure. */
const FREE_BYTES = 80 * 1_048_576;
const RECLAIM_INTERVAL_MS = 1_000;
const RECLAIM_LIMIT_MS = 2_000;
/**
 * A script that simulates a backup: it keeps reading a file that is larger than the free memory,
 * and writing a second file.
 */
const BACKUP = `while :; do for part in 0 1 2; do
  dd if=/slow/large of=/dev/null bs=1M skip=\${part}00 count=100
  dd if=/dev/zero of=/slow/copy bs=1M count=20 conv=notrunc
done; done 2>/dev/null`;

export const HAS_CONTROLLERS: boolean = [
  join(MEMORY, "memory.limit_in_bytes"),
  join(BLKIO, "blkio.throttle.read_iops_device"),
].every(isWritable);

export interface SmallMachine {
  /**
   * Limits the memory, throttles the disk, runs a backup, and reclaims memory `rounds` times. Calls
   * `afterRound` after each reclaim.
   */
  applyPressure(rounds: number, afterRound: () => void): Promise<void>;
  /** Cuts the machine's power, and removes the disk and the control groups. */
  remove(): Promise<void>;
}

/**
 * Stops Quorate on the machine and moves Quorate's files to the slow disk at /slow. The memory of
 * services that start afterwards is charged to the machine's cgroup. The disk's image is created in
 * `dir`.
 */
export async function makeSmallMachine(
  machine: SystemdMachine,
  dir: string,
): Promise<SmallMachine> {
  const name = `quorate-${basename(dir)}-${machine.name}`;
  const [memory, blkio] = [join(MEMORY, name), join(BLKIO, name)];
  const image = join(dir, `${machine.name}-slow.img`);
  execFileSync("fallocate", ["--length", "800M", image]);
  execFileSync("mkfs.ext4", ["-q", "-F", "-E", "nodiscard", image]);
  const device = execFileSync("losetup", ["-f", "--show", image], { encoding: "utf8" }).trim();
  const number = readFileSync(`/sys/block/${basename(device)}/dev`, "utf8").trim();
  for (const group of [memory, blkio]) mkdirSync(group);
  const remove = async (): Promise<void> => {
    await machine.powerCut();
    execFileSync("losetup", ["-d", device]);
    rmSync(image);
    for (const group of [memory, blkio]) rmdirSync(group);
  };
  try {
    // Mounting again drops the pages that the copy has left in the cache
    await machine.must(`set -e
      systemctl stop quorate.target 'quorate-*'
      mknod /dev/slow b ${number.replace(":", " ")}
      mkdir /slow && mount /dev/slow /slow
      cp -a /usr/lib/quorate/. /slow/quorate
      cp -a /usr/local/lib/quorate/nats-server /slow
      dd if=/dev/zero of=/slow/large bs=1M count=300 status=none
      umount /slow && mount /dev/slow /slow
      mount --bind /slow/quorate /usr/lib/quorate/
      mount --bind /slow/nats-server /usr/local/lib/quorate/nats-server`);
    const systemd = basename(dirname(readlinkSync(machine.root)));
    for (const group of [memory, blkio]) writeFileSync(join(group, "cgroup.procs"), systemd);
  } catch (error) {
    await remove();
    throw error;
  }
  const limit = (bytes: number, reads: number): void => {
    writeFileSync(join(memory, "memory.limit_in_bytes"), String(bytes));
    writeFileSync(join(blkio, "blkio.throttle.read_iops_device"), `${number} ${reads}`);
  };
  return {
    async applyPressure(rounds, afterRound) {
      writeFileSync(join(machine.root, "root/backup.sh"), BACKUP);
      limit(unreclaimableBytes(memory) + FREE_BYTES, READS_PER_SECOND);
      try {
        await machine.must("systemd-run --quiet --unit backup sh /root/backup.sh");
        for (let round = 0; round < rounds; round++) {
          await reclaim(memory);
          await sleep(RECLAIM_INTERVAL_MS);
          afterRound();
        }
      } finally {
        limit(-1, 0);
        await machine.run("systemctl stop backup");
      }
    },
    remove,
  };
}

/**
 * Evicts the cgroup's file pages that are not locked in memory. The write to `memory.force_empty`
 * blocks for as long as the kernel finds more pages to evict.
 */
async function reclaim(group: string): Promise<void> {
  const args = ["-c", 'echo 0 > "$0"', join(group, "memory.force_empty")];
  try {
    await promisify(execFile)("sh", args, { timeout: RECLAIM_LIMIT_MS });
  } catch (error) {
    const hasTimedOut = error instanceof Error && "killed" in error && error.killed === true;
    if (!hasTimedOut) throw error;
  }
}

function unreclaimableBytes(group: string): number {
  const stat = readFileSync(join(group, "memory.stat"), "utf8");
  const bytes = (key: string): number => Number(new RegExp(`^${key} (\\d+)`, "m").exec(stat)?.[1]);
  const kernel = Number(readFileSync(join(group, "memory.kmem.usage_in_bytes"), "utf8"));
  return bytes("rss") + bytes("shmem") + kernel;
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
