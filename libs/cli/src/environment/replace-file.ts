/** Atomic file replacement: the file has either the new content or the old. */
import { chmod, chown, lstat, realpath, stat, writeFile } from "node:fs/promises";

const MODE = 0o600;
const PERMISSIONS = 0o7777;

export interface ReplaceOptions {
  /** If true, an existing file keeps its owner and mode. Otherwise the file gets `mode`. */
  readonly keepsOwner?: boolean;
  /** Mode of a new file. Default: 0600. */
  readonly mode?: number;
}

/**
 * Replaces the file, following symlinks. Special files such as pipes are written in place. Rejects
 * with the system error.
 */
export async function replaceFile(
  path: string,
  content: string,
  { keepsOwner = false, mode = MODE }: ReplaceOptions = {},
): Promise<void> {
  const entry = await lstat(path).catch(() => null);
  const isLink = entry?.isSymbolicLink() === true;
  const isForeign = entry !== null && entry.uid !== 0 && entry.uid !== process.getuid?.();
  // A file for the user alone may have secrets, so no other account may choose where it goes
  if (!keepsOwner && isForeign && (isLink || entry.isFIFO()))
    throw new Error("it is another account's link or pipe. Choose another path");
  const target = isLink ? await realpath(path).catch(() => path) : path;
  const known = isLink ? await stat(target).catch(() => null) : entry;
  if (known !== null && !known.isFile()) return writeFile(target, content);
  const { writeDurable } = await import("@quorate/runtime"); // imported lazily: takes 0.5 s to load
  if (!keepsOwner || known === null) return writeDurable(target, content, mode);
  await writeDurable(target, content, known.mode & PERMISSIONS);
  // Restore owner and mode: root may be replacing another user's file, and the umask may have
  // cleared permission bits.
  if (process.getuid?.() === 0) await chown(target, known.uid, known.gid);
  await chmod(target, known.mode & PERMISSIONS);
}
