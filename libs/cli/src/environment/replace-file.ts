/** Atomic file replacement: the file has either the new content or the old. */
import { chmod, chown, realpath, stat, writeFile } from "node:fs/promises";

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
  const target = await realpath(path).catch(() => path);
  const known = await stat(target).catch(() => null);
  if (known !== null && !known.isFile()) return writeFile(target, content);
  const { writeDurable } = await import("@quorate/runtime"); // imported lazily: takes 0.5 s to load
  if (!keepsOwner || known === null) return writeDurable(target, content, mode);
  await writeDurable(target, content, known.mode & PERMISSIONS);
  // Restore owner and mode: root may be replacing another user's file, and the umask may have
  // cleared permission bits.
  if (process.getuid?.() === 0) await chown(target, known.uid, known.gid);
  await chmod(target, known.mode & PERMISSIONS);
}
