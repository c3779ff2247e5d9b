/**
 * Reserves space so that a service can still write when the disk is full: the data file is
 * preallocated beyond its content, and LMDB grows into those blocks. Once the reserve is used up,
 * writes are rejected before they reach LMDB, which does not always survive a full disk.
 */
import { closeSync, fstatSync, openSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { runProcess } from "../process/spawn.ts";
import { freeDiskBytes } from "./disk-error.ts";

/**
 * Space is reserved only if the disk's free space exceeds the reserve by this factor, to leave room
 * for other programs.
 */
const DISK_SHARE = 8;
/**
 * A disk with less free space than this counts as full, because other programs may use up the rest
 * at any moment.
 */
const FULL_BYTES = 4 * 1_048_576;
/** Overhead of a commit: branch pages and the free list. */
const COMMIT_BYTES = 256 * 1024;
const RECORD_COST = 4;
const CHECK_AFTER_WRITES = 100;
const EXTEND_TIMEOUT_MS = 10_000;
const ZEROS = Buffer.alloc(1_048_576);

export interface ReserveOptions {
  /** The store's directory. */
  readonly path: string;
  readonly bytes: number;
  /** Returns lmdb's statistics. */
  readonly stats: () => object;
}

export interface StoreReserve {
  /** True if `bytes` can be written, using the reserve if the disk is full. */
  hasRoom(bytes: number): boolean;
}

/**
 * Creates and maintains the store's space reserve. Call it right after opening the store, before
 * any write.
 */
export function keepReserve(options: ReserveOptions): StoreReserve {
  const { path, bytes } = options;
  const file = join(path, "data.mdb");
  const isRoomy = (): boolean => (freeDiskBytes(path) ?? 0) > DISK_SHARE * bytes;
  const unused = (): number => statSync(file).size - contentBytes(options.stats());
  let writes = 0;

  /**
   * Replenishes the reserve with fallocate, which adds blocks without touching any block that LMDB
   * may be writing.
   */
  function extend(): void {
    const missing = bytes - unused();
    if (missing < bytes / 2 || !isRoomy()) return;
    const args = ["--offset", String(statSync(file).size), "--length", String(missing), file];
    const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin" };
    runProcess({ command: "fallocate", args, env, timeoutMs: EXTEND_TIMEOUT_MS });
  }

  if (unused() < bytes && isRoomy()) lengthen(file, bytes - unused());
  return {
    hasRoom(more) {
      writes += 1;
      if (writes % CHECK_AFTER_WRITES === 0) extend();
      const needed = RECORD_COST * more + COMMIT_BYTES;
      return (freeDiskBytes(path) ?? Infinity) > FULL_BYTES + needed || unused() > needed;
    },
  };
}

function contentBytes(stats: object): number {
  const { lastPageNumber, pageSize } = stats as { lastPageNumber: number; pageSize: number };
  return (lastPageNumber + 1) * pageSize;
}

function lengthen(path: string, bytes: number): void {
  const file = openSync(path, "r+");
  try {
    let end = fstatSync(file).size;
    for (let left = bytes; left > 0; left -= ZEROS.length) {
      end += writeSync(file, ZEROS, 0, Math.min(left, ZEROS.length), end);
    }
  } catch {
    // The disk filled up meanwhile. Keep the space that was added.
  } finally {
    closeSync(file);
  }
}
