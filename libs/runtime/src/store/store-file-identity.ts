/**
 * Distinguishes a store's file from a copy, by inode number and creation time. A restored backup
 * has a different creation time, even if the inode number is reused.
 */
import { chmodSync, statSync } from "node:fs";
import { join } from "node:path";

const MODE = 0o7777n;

/**
 * Returns the inode number and creation time of the store's data file. Returns null if the file
 * system or kernel records no creation time, or if the file was created just now.
 */
export function storeFileIdentity(directory: string): string | null {
  const file = join(directory, "data.mdb");
  const found = statSync(file, { bigint: true });
  // On a file system without creation times, birthtime is reported as a copy of ctime. To detect
  // that case, update ctime with a no-op chmod and check whether birthtime changes too.
  if (found.birthtimeNs === found.ctimeNs) chmodSync(file, Number(found.mode & MODE));
  const { ino, birthtimeNs, ctimeNs } = statSync(file, { bigint: true });
  return birthtimeNs > 0n && birthtimeNs !== ctimeNs ? `${ino} ${birthtimeNs}` : null;
}
