/**
 * Room for what a service must be able to write when the disk is full: the store's data file is
 * longer than its content, so that LMDB grows into blocks that nobody else can take. When that room
 * is used up too, writes are refused before LMDB sees them: it does not always survive a full disk.
 */
import { closeSync, fstatSync, openSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import { runProcess } from "../process/spawn.ts";
import { freeDiskBytes } from "./disk-error.ts";

/** Made only where the disk has this many times as much left: others live there, too. */
const DISK_SHARE = 8;
/** With less than this left a disk counts as full: others write, too. */
const FULL_BYTES = 4 * 1_048_576;
/** What a commit writes beside the records: the pages above them, and its list of free pages. */
const COMMIT_BYTES = 256 * 1024;
const RECORD_COST = 4;
const LOOK_AFTER_WRITES = 100;
const EXTEND_TIMEOUT_MS = 10_000;
const ZEROS = Buffer.alloc(1_048_576);

export interface ReserveOptions {
  /** Folder of the store. */
  readonly path: string;
  readonly bytes: number;
  /** As lmdb gives them. */
  readonly stats: () => object;
}

export interface StoreReserve {
  /** Whether as much can be written, on a full disk too. */
  hasRoom(bytes: number): boolean;
}

/** To be called right after the store was opened, before anything is written to it. */
export function keepReserve(options: ReserveOptions): StoreReserve {
  const { path, bytes } = options;
  const file = join(path, "data.mdb");
  const isRoomy = (): boolean => (freeDiskBytes(path) ?? 0) > DISK_SHARE * bytes;
  const unused = (): number => statSync(file).size - contentBytes(options.stats());
  let writes = 0;

  /** The system's own tool adds blocks without touching any that LMDB may be writing. */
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
      if (writes % LOOK_AFTER_WRITES === 0) extend();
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
    // Somebody was faster: what could be added stays
  } finally {
    closeSync(file);
  }
}
