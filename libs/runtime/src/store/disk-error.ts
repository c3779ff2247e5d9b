/** Why a disk, or a directory on it, cannot be used, in words and with what to do about it. */
import { statfsSync } from "node:fs";
import { constants } from "node:os";

export interface DiskError {
  /** The system's name of it, for example ENOSPC. */
  readonly errno: string;
  readonly reason: string;
  readonly advice: string;
}

export const FULL_DISK: DiskError = {
  errno: "ENOSPC",
  reason: "the disk is full",
  advice: "Free some space there",
};
/** More than one step of a service writes. */
const NEARLY_FULL_BYTES = 4 * 1_048_576;

const PERMISSION = "Let the user that the service runs as own the directory and what is in it";
const DISK =
  "Look at the kernel's log, and copy the directory to a sound disk while the service is stopped";
const PLACE = "Name a directory, or move away what stands there";

const KNOWN: Readonly<Record<string, readonly [reason: string, advice: string]>> = {
  ENOSPC: [FULL_DISK.reason, FULL_DISK.advice],
  EDQUOT: ["the disk quota is used up", "Free some space there, or raise the quota"],
  EFBIG: ["the file has reached its largest size", "Raise the limit for the size of files"],
  EACCES: ["no permission", PERMISSION],
  EPERM: ["no permission", PERMISSION],
  EROFS: ["the file system is read-only", "Find out why, and mount it writable again"],
  EIO: ["the disk reports an I/O error", DISK],
  ENOENT: ["no such directory", "Make the directory above it, or mount what belongs there"],
  ENOTDIR: ["something on its path is no directory", PLACE],
  EEXIST: ["something that is no directory stands there", PLACE],
};

/** Node gives names of errors, and lmdb the kernel's numbers. */
const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(constants.errno).map(([name, number]) => [number, name]),
);

/** Null when the error is none of the operating system's. */
export function diskErrorOf(error: unknown): DiskError | null {
  const code = error instanceof Error && "code" in error ? error.code : null;
  const errno = typeof code === "number" ? NAMES.get(code) : code;
  if (typeof errno !== "string" || !(errno in constants.errno)) return null;
  const [reason, advice] = KNOWN[errno] ?? [
    (error as Error).message,
    "Remove the cause, which the kernel's log may tell more about",
  ];
  return { errno, reason, advice };
}

/** Whether the disk that holds `path` has next to no space for us. */
export function isNearlyFull(path: string): boolean {
  return (freeDiskBytes(path) ?? NEARLY_FULL_BYTES) < NEARLY_FULL_BYTES;
}

/** What the disk that holds `path` has left for us; null when that cannot be told. */
export function freeDiskBytes(path: string): number | null {
  try {
    const { bavail, bsize } = statfsSync(path);
    return bavail * bsize;
  } catch {
    return null;
  }
}
