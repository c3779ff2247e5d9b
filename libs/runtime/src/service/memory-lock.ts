/**
 * Keeps the code of a service in memory. Under memory pressure Linux evicts program pages like any
 * other cached file, and a service that has to read them back from a busy disk misses heartbeats.
 *
 * Only mapped programs and libraries are locked, and only the pages that were used, so the resident
 * size does not grow. The heap must not be locked: V8 aborts when madvise(MADV_DONTNEED) fails, as
 * it does on locked pages. Source: mlock(2), docs/internals/choices.md.
 */
import { readFileSync } from "node:fs";
import { getSystemErrorName } from "node:util";
import type { Logger } from "../logger.ts";
import { loadLibc } from "./libc.ts";

const MLOCK_ONFAULT = 1;
/**
 * Matches a readable, private file mapping in /proc/self/maps. Shared mappings are excluded,
 * because they belong to LMDB stores, which may be large.
 */
const PROGRAM_MAPPING = /^([\da-f]+)-([\da-f]+) r..p \S+ \S+ \d+ +\/(?!dev\/|memfd:)/gm;
const NOT_PERMITTED = new Set(["EPERM", "ENOMEM"]);
const GRANT_PERMISSION =
  "Set LimitMEMLOCK=infinity in the unit, or start the container with --ulimit memlock=-1 or --cap-add IPC_LOCK";
const INSTALL_KOFFI = "Install Quorate with its optional dependencies";

/** Locks a range of addresses. Returns the name of the error, or null on success. */
type LockRange = (start: bigint, length: bigint) => string | null;

/**
 * Returns a function that locks all currently mapped programs and libraries in memory. That
 * function never throws: its first failure is logged, and the service runs without the lock.
 */
export function createMemoryLock(log: Logger): () => void {
  let lockRange: LockRange | null = null;
  let hasFailed = false;
  const fail = (cause: string, advice: string): void => {
    hasFailed = true;
    log.warn(
      { cause },
      `cannot lock this service in memory, so memory pressure can delay it. ${advice}`,
    );
  };
  return () => {
    if (hasFailed) return;
    try {
      lockRange ??= loadLockRange();
      const errno = lockProgramMappings(lockRange);
      if (errno === null) return;
      const advice = NOT_PERMITTED.has(errno) ? GRANT_PERMISSION : "Allow the system call mlock2";
      fail(`mlock2: ${errno}`, advice);
    } catch (error) {
      fail(String(error).split("\n")[0] ?? "", INSTALL_KOFFI);
    }
  };
}

function loadLockRange(): LockRange {
  const libc = loadLibc();
  const mlock2 = libc.func("int mlock2(uintptr_t, size_t, unsigned int)");
  return (start, length) =>
    mlock2(start, length, MLOCK_ONFAULT) === 0 ? null : getSystemErrorName(-libc.errno());
}

/** Returns the name of the first error, or null on success. */
function lockProgramMappings(lockRange: LockRange): string | null {
  for (const [, from, to] of readFileSync("/proc/self/maps", "latin1").matchAll(PROGRAM_MAPPING)) {
    const start = BigInt(`0x${from}`);
    const errno = lockRange(start, BigInt(`0x${to}`) - start);
    if (errno !== null) return errno;
  }
  return null;
}
