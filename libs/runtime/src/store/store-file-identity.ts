/**
 * Distinguishes a store's file from a copy, by inode number and creation time. A restored backup
 * has a different creation time, even if the inode number is reused.
 */
import { chmodSync, statSync } from "node:fs";
import { join } from "node:path";

const MODE = 0o7777n;

/** Returns null if the file system or kernel has no creation time, or the file is brand new. */
export function storeFileIdentity(directory: string): string | null {
  const file = join(directory, "data.mdb");
  const found = statSync(file, { bigint: true });
  // If the file system has no creation times, birthtime equals ctime. Update the ctime to see
  // whether birthtime follows it.
  if (found.birthtimeNs === found.ctimeNs) chmodSync(file, Number(found.mode & MODE));
  const { ino, birthtimeNs, ctimeNs } = statSync(file, { bigint: true });
  return birthtimeNs > 0n && birthtimeNs !== ctimeNs ? `${ino} ${birthtimeNs}` : null;
}
