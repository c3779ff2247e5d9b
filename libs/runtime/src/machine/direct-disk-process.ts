/**
 * The child process of direct-disk.ts: answers each `DiskRequest` with a `DiskReply`. It is an
 * entry point, and imports only Node.js's own modules, so that it starts quickly.
 *
 * O_DIRECT needs an aligned buffer, which in Node.js only a WebAssembly.Memory provides. The
 * logical sector size is the smallest size that O_DIRECT accepts. A device is opened for each
 * request, because its path may lead to another device after a reconnection.
 */
import { constants } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { getSystemErrorMap } from "node:util";
import type { DiskReply, DiskRequest, SectorAccess } from "./direct-disk.ts";

/** The part of this global that is used here. TypeScript declares it only for browsers. */
declare const WebAssembly: {
  readonly Memory: new (pages: { initial: number; maximum: number }) => { buffer: ArrayBuffer };
};

const { O_DIRECT, O_NONBLOCK, O_RDONLY, O_RDWR, O_SYNC } = constants;
const SECTOR_SIZES = [512, 1024, 2048, 4096];
const PAGE_BYTES = 65_536;

/** The parent sends one request per path at a time, so each path needs one buffer. */
const buffers = new Map<string, ArrayBuffer>();

process.title = "quorate-disk-io";
process.on("message", (request: DiskRequest) => {
  perform(request).then(
    (bytes) => reply({ id: request.id, bytes }),
    (error: NodeJS.ErrnoException) => reply({ id: request.id, why: reasonOf(error) }),
  );
});
// A normal exit would wait for hung requests
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
// Signals for the whole unit must not end this process before its parent
for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(signal, () => {});

function reply(message: DiskReply): void {
  process.send?.(message);
}

async function perform(access: SectorAccess): Promise<Uint8Array> {
  const file = await openDirect(access);
  try {
    const stat = await file.stat();
    if (!stat.isBlockDevice() && !stat.isFile()) throw new Error("it is not a block device");
    const size = await sectorSizeOf(file, access.path);
    const position = access.sector * size;
    const length = access.kind === "read" ? access.count * size : access.bytes.length;
    const buffer = bufferFor(access.path, length);
    if (access.kind === "write") buffer.set(access.bytes);
    const done =
      access.kind === "read"
        ? (await file.read(buffer, 0, length, position)).bytesRead
        : (await file.write(buffer, 0, length, position)).bytesWritten;
    if (done < length) throw new Error(`it is smaller than ${position + length} bytes`);
    return access.kind === "read" ? buffer.slice() : new Uint8Array(0);
  } finally {
    await file.close();
  }
}

async function openDirect({ kind, path }: SectorAccess): Promise<FileHandle> {
  try {
    return await open(path, (kind === "read" ? O_RDONLY : O_RDWR) | O_DIRECT | O_SYNC | O_NONBLOCK);
  } catch (error) {
    if (!isInvalidArgument(error)) throw error;
    const message = "it is not a block device, nor a file that supports direct I/O";
    throw new Error(message, { cause: error });
  }
}

async function sectorSizeOf(file: FileHandle, path: string): Promise<number> {
  for (const size of SECTOR_SIZES) {
    try {
      await file.read(bufferFor(path, size), 0, size, 0);
      return size;
    } catch (error) {
      if (!isInvalidArgument(error)) throw error;
    }
  }
  throw new Error("it does not support direct I/O with sectors of 512 to 4096 bytes");
}

function bufferFor(path: string, length: number): Uint8Array {
  let buffer = buffers.get(path);
  if (buffer === undefined || buffer.byteLength < length) {
    const pages = Math.ceil(length / PAGE_BYTES);
    buffer = new WebAssembly.Memory({ initial: pages, maximum: pages }).buffer;
    buffers.set(path, buffer);
  }
  return new Uint8Array(buffer, 0, length);
}

function isInvalidArgument(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "EINVAL";
}

function reasonOf({ errno = 0, message }: NodeJS.ErrnoException): string {
  const [code, text] = getSystemErrorMap().get(errno) ?? [];
  return code === undefined ? message : `${text} (${code})`;
}
