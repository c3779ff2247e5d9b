/**
 * Checks LMDB's two files before LMDB maps them. A damaged header or a truncated file would
 * otherwise kill the process without a message. Layout: lmdb-js 3, data format 2, little-endian (as
 * on all platforms with prebuilt binaries).
 */
import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";

/** Room for LMDB's table of readers. */
const LOCK_FILE_BYTES = 12_288;
const MAGIC = 0xbeefc0de;
const DATA_VERSION = 2;
const HEADER = { magic: 24, version: 28, pageBytes: 48, lastPage: 144, transaction: 152, end: 160 };
const PAGE_BYTES = { min: 512, max: 65_536 };

interface Header {
  readonly pageBytes: number;
  readonly lastPage: number;
  readonly transaction: number;
}

/**
 * Creates a symlink in `directory` to the data file in `folder`. When the store is opened through
 * `directory`, LMDB keeps its lock file there. File system errors propagate.
 */
export function linkDataFile({
  folder,
  directory,
}: {
  readonly folder: string;
  readonly directory: string;
}): void {
  mkdirSync(dirname(directory), { recursive: true }); // default mode: it also holds sockets
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const link = join(directory, "data.mdb");
  rmSync(link, { force: true });
  symlinkSync(resolve(folder, "data.mdb"), link);
}

/**
 * Creates and fills the lock file if it is missing. LMDB would create a sparse file and map it,
 * which kills the process on a full disk. File system errors propagate.
 */
export function reserveLockFile(folder: string): void {
  const file = join(folder, "lock.mdb");
  try {
    writeFileSync(file, Buffer.alloc(LOCK_FILE_BYTES), { flag: "wx", mode: 0o600 });
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "EEXIST") return;
    rmSync(file, { force: true });
    throw error;
  }
}

/**
 * Returns a description of the damage to the data file, or null if none is found. A healthy file
 * can be shorter than its header says, because LMDB does not write trailing pages that it has
 * already freed. A short file is therefore extended; if a needed page was really lost, reading that
 * page reports the damage later. The store must not be open elsewhere.
 */
export function checkDataFile(folder: string): string | null {
  const file = openData(join(folder, "data.mdb"));
  if (file === null) return null;
  try {
    const { size } = fstatSync(file);
    if (size === 0) return null;
    const first = readHeader(file, 0);
    const second = first === null ? null : readHeader(file, first.pageBytes);
    if (first === null || second === null) return "the header of data.mdb is invalid";
    const { pageBytes, lastPage } = first.transaction > second.transaction ? first : second;
    const whole = (lastPage + 1) * pageBytes;
    if (size < whole) extend(file, whole);
    return null;
  } finally {
    closeSync(file);
  }
}

/** Extends the file to `bytes` by writing its last byte. */
function extend(file: number, bytes: number): void {
  try {
    writeSync(file, Buffer.alloc(1), 0, 1, bytes - 1);
  } catch {
    // The disk is full. A healthy store is readable without the extension.
  }
}

function openData(path: string): number | null {
  try {
    return openSync(path, "r+");
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return null;
    throw error;
  }
}

function readHeader(file: number, position: number): Header | null {
  const bytes = Buffer.alloc(HEADER.end);
  if (readSync(file, bytes, 0, HEADER.end, position) < HEADER.end) return null;
  if (bytes.readUInt32LE(HEADER.magic) !== MAGIC) return null;
  if (bytes.readUInt32LE(HEADER.version) !== DATA_VERSION) return null;
  const pageBytes = bytes.readUInt32LE(HEADER.pageBytes);
  if (pageBytes < PAGE_BYTES.min || pageBytes > PAGE_BYTES.max) return null;
  return {
    pageBytes,
    lastPage: Number(bytes.readBigUInt64LE(HEADER.lastPage)),
    transaction: Number(bytes.readBigUInt64LE(HEADER.transaction)),
  };
}
