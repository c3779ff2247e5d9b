/** Files that somebody will rely on later: whole, or as they were. */
import { chmod, chown, realpath, stat, writeFile } from "node:fs/promises";

const MODE = 0o600;
const PERMISSIONS = 0o7777;

export interface ReplaceOptions {
  /** Whoever could read and write it can go on doing so. Without it only its owner can read it. */
  readonly keepsOwner?: boolean;
  /** Of a new file; without it only its owner can read it. */
  readonly mode?: number;
}

/**
 * A link stays one. What is no file, such as a pipe, is written to. Rejects with the error of the
 * system.
 */
export async function replaceFile(
  path: string,
  content: string,
  { keepsOwner = false, mode = MODE }: ReplaceOptions = {},
): Promise<void> {
  const target = await realpath(path).catch(() => path);
  const known = await stat(target).catch(() => null);
  if (known !== null && !known.isFile()) return writeFile(target, content);
  const { writeDurable } = await import("@quorate/runtime"); // half a second that other commands need not wait
  if (!keepsOwner || known === null) return writeDurable(target, content, mode);
  await writeDurable(target, content, known.mode & PERMISSIONS);
  // Root works on files of others, and the mask of the process takes rights away
  if (process.getuid?.() === 0) await chown(target, known.uid, known.gid);
  await chmod(target, known.mode & PERMISSIONS);
}
