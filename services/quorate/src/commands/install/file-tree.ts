/** Computes the hash of a directory tree, and copies a directory tree durably (with fsync). */
import { createHash } from "node:crypto";
import {
  chmodSync,
  closeSync,
  fdatasyncSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  readdirSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

const READ_BYTES = 1 << 20;
/**
 * While copying, fsync is called after this many bytes. Flushing more data at once could block the
 * services' disk writes for seconds, and the node would then be declared lost.
 */
const UNWRITTEN_BYTES_MAX = 4 << 20;
const EXECUTABLE = 0o111;

interface Entry {
  /** The entry's path, relative to the root of the tree. */
  readonly path: string;
  readonly kind: "folder" | "file" | "link";
  readonly isExecutable: boolean;
}

/**
 * Returns a SHA-256 over the names, contents and executable bits of all files in the tree. Ignores
 * owners and timestamps.
 */
export function digestOf(directory: string): string {
  const hash = createHash("sha256");
  const buffer = Buffer.allocUnsafe(READ_BYTES);
  for (const { path, kind, isExecutable } of entriesOf(directory)) {
    hash.update(`${kind} ${isExecutable} ${path}\0`);
    if (kind === "link") hash.update(`${readlinkSync(join(directory, path))}\0`);
    if (kind !== "file") continue;
    const file = openSync(join(directory, path), "r");
    try {
      for (let size = -1; size !== 0;) {
        size = readSync(file, buffer);
        hash.update(buffer.subarray(0, size));
      }
    } finally {
      closeSync(file);
    }
    hash.update("\0");
  }
  return hash.digest("hex");
}

/**
 * Copies the directory tree `from` to `to`, which must not exist, and fsyncs the copy. The copy is
 * world-readable, regardless of the umask.
 */
export function copyDurably(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  chmodSync(to, 0o755);
  const entries = entriesOf(from);
  for (const { path, kind, isExecutable } of entries) {
    const [source, copy] = [join(from, path), join(to, path)];
    if (kind === "link") symlinkSync(readlinkSync(source), copy);
    else if (kind === "folder") mkdirSync(copy);
    else copyFile(source, copy);
    if (kind !== "link") chmodSync(copy, kind === "folder" || isExecutable ? 0o755 : 0o644);
  }
  const directories = entries.filter(({ kind }) => kind === "folder").map(({ path }) => path);
  for (const path of [...directories, "."]) sync(join(to, path));
}

function copyFile(source: string, copy: string): void {
  const [from, to] = [openSync(source, "r"), openSync(copy, "wx")];
  try {
    const buffer = Buffer.allocUnsafe(READ_BYTES);
    let unwritten = 0;
    for (let size = readSync(from, buffer); size > 0; size = readSync(from, buffer)) {
      writeFileSync(to, buffer.subarray(0, size));
      unwritten += size;
      if (unwritten < UNWRITTEN_BYTES_MAX) continue;
      fdatasyncSync(to);
      unwritten = 0;
    }
    fsyncSync(to);
  } finally {
    closeSync(from);
    closeSync(to);
  }
}

/** Fsyncs a file or directory, so that its changes survive a power loss. */
export function sync(path: string): void {
  const file = openSync(path, "r");
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Lists the tree recursively, with each directory before its contents. */
function entriesOf(directory: string, below = ""): Entry[] {
  return readdirSync(join(directory, below))
    .toSorted()
    .flatMap((name) => {
      const path = join(below, name);
      const stat = lstatSync(join(directory, path));
      if (stat.isSymbolicLink()) return [{ path, kind: "link", isExecutable: false } as const];
      if (!stat.isDirectory()) {
        return [{ path, kind: "file", isExecutable: (stat.mode & EXECUTABLE) !== 0 } as const];
      }
      const entry = { path, kind: "folder", isExecutable: false } as const;
      return [entry, ...entriesOf(directory, path)];
    });
}
