/** Removes old versions and their compile cache entries. */
import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { foldersInUse } from "./in-use.ts";

/** Removes version directories that are neither in `kept` nor in use, and returns their names. */
export function removeOldVersions(versions: string, kept: ReadonlySet<string>): string[] {
  const folders = readdirSync(versions, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(versions, name))
    .filter((folder) => !kept.has(folder));
  const used = folders.length === 0 ? new Set<string>() : foldersInUse(folders);
  const removed = folders.filter((folder) => !used.has(folder));
  for (const folder of removed) rmSync(folder, { recursive: true, force: true });
  return removed.map((folder) => folder.slice(versions.length + 1));
}

/**
 * Removes compile cache files that are older than every kept version. The cache is keyed by source
 * path, so those files cannot belong to a kept version.
 */
export function removeOldCache(cache: string, kept: ReadonlySet<string>): void {
  const oldestMs = Math.min(...[...kept].map((folder) => statSync(folder).ctimeMs));
  for (const file of listFiles(cache)) {
    const writtenMs = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? oldestMs;
    if (writtenMs < oldestMs) rmSync(file, { force: true });
  }
}

function listFiles(folder: string): string[] {
  try {
    return readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
  } catch {
    return []; // the cache does not exist until a service has run
  }
}
