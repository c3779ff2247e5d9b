/**
 * What tells the file of a store from a copy of it: its inode, and when that was made. A backup
 * that is put back has others, also where the new file got the number of the old one.
 */
import { chmodSync, statSync } from "node:fs";
import { join } from "node:path";

const MODE = 0o7777n;

/**
 * Null where the file system, or an old kernel, does not say when a file was made; and in its first
 * moment.
 */
export function storePlace(directory: string): string | null {
  const file = join(directory, "data.mdb");
  const found = statSync(file, { bigint: true });
  // Where that is not known, the time of the last change stands there: this is one
  if (found.birthtimeNs === found.ctimeNs) chmodSync(file, Number(found.mode & MODE));
  const { ino, birthtimeNs, ctimeNs } = statSync(file, { bigint: true });
  return birthtimeNs > 0n && birthtimeNs !== ctimeNs ? `${ino} ${birthtimeNs}` : null;
}
