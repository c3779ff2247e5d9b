/** Removes old versions and their compile cache entries. */
import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { directoriesInUse } from "./directories-in-use.ts";

/** Removes version directories that are neither in `kept` nor in use, and returns their names. */
export function removeOldVersions(versions: string, kept: ReadonlySet<string>): string[] {
  const directories = readdirSync(versions, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(versions, name))
    .filter((directory) => !kept.has(directory));
  const used = directories.length === 0 ? new Set<string>() : directoriesInUse(directories);
  const removed = directories.filter((directory) => !used.has(directory));
  for (const directory of removed) rmSync(directory, { recursive: true, force: true });
  return removed.map((directory) => directory.slice(versions.length + 1));
}

/**
 * Removes the compile cache files that are older than all installed versions in `kept`. The cache
 * is keyed by path and each version has its own path, so these files can only belong to versions
 * that were removed.
 */
export function removeOldCache(cache: string, kept: ReadonlySet<string>): void {
  const oldestMs = Math.min(...[...kept].map((directory) => statSync(directory).ctimeMs));
  for (const file of listFiles(cache)) {
    const writtenMs = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? oldestMs;
    if (writtenMs < oldestMs) rmSync(file, { force: true });
  }
}

function listFiles(directory: string): string[] {
  try {
    return readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
  } catch {
    return []; // the cache does not exist until a service has run
  }
}
