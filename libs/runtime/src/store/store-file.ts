/**
 * The two files of an LMDB environment, looked at before LMDB maps them into memory: with a damaged
 * header, or with pages missing at the end, it would end the process without a message.
 * Layout: lmdb-js 3, data format 2; little-endian, as on all platforms that there are binaries for.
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
 * Makes `directory` a place to open the store in `folder` from: LMDB follows the link to the data
 * file, and keeps its lock file beside the link. @throws the system's error
 */
export function linkDataFile({
  folder,
  directory,
}: {
  readonly folder: string;
  readonly directory: string;
}): void {
  mkdirSync(dirname(directory), { recursive: true }); // with the usual mode: it holds sockets too
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const link = join(directory, "data.mdb");
  rmSync(link, { force: true });
  symlinkSync(resolve(folder, "data.mdb"), link);
}

/**
 * Makes the lock file when there is none. LMDB would make it without writing to it, and then use it
 * through memory: on a full disk that ends the process. @throws the system's error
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
 * Null, or what is wrong with the data file. Pages at its end that were freed before they were ever
 * written may be missing; they are added, so that a page that is missing for another reason is
 * found to be damaged when it is read. Nobody else may have the store open. @throws the system's
 * error
 */
export function checkDataFile(folder: string): string | null {
  const file = openData(join(folder, "data.mdb"));
  if (file === null) return null;
  try {
    const { size } = fstatSync(file);
    if (size === 0) return null;
    const first = readHeader(file, 0);
    const second = first === null ? null : readHeader(file, first.pageBytes);
    if (first === null || second === null) return "the header of data.mdb is not what was written";
    const { pageBytes, lastPage } = first.transaction > second.transaction ? first : second;
    const whole = (lastPage + 1) * pageBytes;
    if (size < whole) extend(file, whole);
    return null;
  } finally {
    closeSync(file);
  }
}

/** Never shortens it. */
function extend(file: number, bytes: number): void {
  try {
    writeSync(file, Buffer.alloc(1), 0, 1, bytes - 1);
  } catch {
    // A full disk: a sound store can be read without it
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
