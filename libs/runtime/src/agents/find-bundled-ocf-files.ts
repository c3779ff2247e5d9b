/** Locates the agent support files that ship with Quorate (`deploy/ocf`). */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** Marker file that every copy of the directory contains. */
const KNOWN = join("lib", "working-helper");
const INSTALLED = "/usr/share/quorate/ocf";

/**
 * Returns the directory of the shipped files, or null if it is not found. Searches the agent
 * directories, then this module's parent directories, then the install path.
 */
export function findShippedFiles(agentDirectories: readonly string[]): string | null {
  const above: string[] = [];
  for (let at = import.meta.dirname; dirname(at) !== at; at = dirname(at)) {
    above.push(join(at, "deploy", "ocf"));
  }
  const places = [...agentDirectories, ...above, INSTALLED];
  return places.find((directory) => existsSync(join(directory, KNOWN))) ?? null;
}
