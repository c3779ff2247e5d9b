/**
 * The child process of direct-disk.ts. It receives `{ id, kind, path, sector, count | bytes }` and
 * answers `{ id, bytes }` or `{ id, why }`. It is passed to `node --eval`, so that every bundle can
 * start it.
 *
 * O_DIRECT needs an aligned buffer, which in Node.js only a WebAssembly.Memory provides. The
 * logical sector size is the smallest size that O_DIRECT accepts. A device is opened for each
 * request, because its path may lead to another device after a reconnection.
 */
export const DIRECT_DISK_PROGRAM: string = String.raw`
const { constants, promises: { open } } = require("node:fs");
const { getSystemErrorMap } = require("node:util");
const { O_DIRECT, O_NONBLOCK, O_RDONLY, O_RDWR, O_SYNC } = constants;
const SECTOR_SIZES = [512, 1024, 2048, 4096];
const PAGE = 65536;
const memories = new Map();

// The parent sends one request per path at a time, so each path needs one buffer
function bufferFor(path, length) {
  const pages = Math.ceil(length / PAGE);
  if (!(memories.get(path)?.buffer.byteLength >= length)) {
    memories.set(path, new WebAssembly.Memory({ initial: pages, maximum: pages }));
  }
  return new Uint8Array(memories.get(path).buffer, 0, length);
}

async function sectorSizeOf(file, path) {
  for (const size of SECTOR_SIZES) {
    try {
      await file.read(bufferFor(path, size), 0, size, 0);
      return size;
    } catch (error) {
      if (error.code !== "EINVAL") throw error;
    }
  }
  throw new Error("it does not support direct I/O with sectors of 512 to 4096 bytes");
}

async function perform({ kind, path, sector, count, bytes }) {
  const mode = kind === "read" ? O_RDONLY : O_RDWR;
  const file = await open(path, mode | O_DIRECT | O_SYNC | O_NONBLOCK).catch((error) => {
    if (error.code !== "EINVAL") throw error;
    throw new Error("it is not a block device, nor a file that supports direct I/O");
  });
  try {
    const stat = await file.stat();
    if (!stat.isBlockDevice() && !stat.isFile()) throw new Error("it is not a block device");
    const size = await sectorSizeOf(file, path);
    const buffer = bufferFor(path, kind === "read" ? count * size : bytes.length);
    if (kind === "write") buffer.set(bytes);
    const done = await file[kind](buffer, 0, buffer.length, sector * size);
    if ((done.bytesRead ?? done.bytesWritten) < buffer.length) {
      throw new Error("it is smaller than " + (sector * size + buffer.length) + " bytes");
    }
    return kind === "read" ? buffer.slice() : new Uint8Array(0);
  } finally {
    await file.close();
  }
}

function reasonOf(error) {
  const [code, text] = getSystemErrorMap().get(error.errno) ?? [];
  return code === undefined ? error.message : text + " (" + code + ")";
}

process.title = "quorate-disk-io";
process.on("message", (request) => {
  perform(request).then(
    (bytes) => process.send({ id: request.id, bytes }),
    (error) => process.send({ id: request.id, why: reasonOf(error) }),
  );
});
// A normal exit would wait for hung requests
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
// Signals for the whole unit must not end this process before its parent
for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(signal, () => {});
`;
