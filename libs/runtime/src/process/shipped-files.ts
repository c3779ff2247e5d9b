/** What comes with Quorate for agents: the files of `deploy/ocf`. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/** Every copy of the files has it. */
const KNOWN = join("lib", "working-helper");
const INSTALLED = "/usr/share/quorate/ocf";

/**
 * They are in a directory of agents, in a directory above this program, or where packages put them.
 * Null: nowhere.
 */
export function findShippedFiles(agentDirectories: readonly string[]): string | null {
  const above: string[] = [];
  for (let at = import.meta.dirname; dirname(at) !== at; at = dirname(at)) {
    above.push(join(at, "deploy", "ocf"));
  }
  const places = [...agentDirectories, ...above, INSTALLED];
  return places.find((directory) => existsSync(join(directory, KNOWN))) ?? null;
}
