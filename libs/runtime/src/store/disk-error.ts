/** Maps disk and directory errors to an explanation and a remedy. */
import { statfsSync } from "node:fs";
import { constants } from "node:os";

export interface DiskError {
  /** The errno name, for example ENOSPC. */
  readonly errno: string;
  readonly reason: string;
  readonly advice: string;
}

export const FULL_DISK: DiskError = {
  errno: "ENOSPC",
  reason: "the disk is full",
  advice: "Free some space there",
};
/**
 * A disk with less free space than this counts as nearly full. The value exceeds what a service
 * writes in one step.
 */
const NEARLY_FULL_BYTES = 4 * 1_048_576;

const PERMISSION = "Make the service's user the owner of the directory and its contents";
const DISK =
  "Check the kernel log, and copy the directory to a healthy disk while the service is stopped";
const PATH_CONFLICT = "Configure a directory, or move the conflicting file away";

const KNOWN: Readonly<Record<string, readonly [reason: string, advice: string]>> = {
  ENOSPC: [FULL_DISK.reason, FULL_DISK.advice],
  EDQUOT: ["the disk quota is used up", "Free some space there, or raise the quota"],
  EFBIG: ["the file has reached the size limit", "Raise the file size limit"],
  EACCES: ["no permission", PERMISSION],
  EPERM: ["no permission", PERMISSION],
  EROFS: ["the file system is read-only", "Find out why, and remount it read-write"],
  EIO: ["the disk reports an I/O error", DISK],
  ENOENT: ["no such directory", "Create the parent directory, or mount its file system"],
  ENOTDIR: ["part of the path is not a directory", PATH_CONFLICT],
  EEXIST: ["the path exists but is not a directory", PATH_CONFLICT],
};

/** Maps errno numbers to names, because lmdb reports numbers while Node.js reports names. */
const NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(constants.errno).map(([name, number]) => [number, name]),
);

/** Returns null if the error does not come from the operating system. */
export function diskErrorOf(error: unknown): DiskError | null {
  const code = error instanceof Error && "code" in error ? error.code : null;
  const errno = typeof code === "number" ? NAMES.get(code) : code;
  if (typeof errno !== "string" || !(errno in constants.errno)) return null;
  const [reason, advice] = KNOWN[errno] ?? [
    (error as Error).message,
    "Check the kernel log and fix the cause",
  ];
  return { errno, reason, advice };
}

/** True if the disk that holds `path` has almost no free space. */
export function isNearlyFull(path: string): boolean {
  return (freeDiskBytes(path) ?? NEARLY_FULL_BYTES) < NEARLY_FULL_BYTES;
}

/** Returns the available bytes on the disk that holds `path`, or null if unknown. */
export function freeDiskBytes(path: string): number | null {
  try {
    const { bavail, bsize } = statfsSync(path);
    return bavail * bsize;
  } catch {
    return null;
  }
}
