/** Installs the shell completion scripts. */
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { writeDurable } from "@quorate/runtime";
import { SCRIPTS, SCRIPT_TITLE, SHELLS } from "../completion/scripts.ts";
import type { InstallPaths } from "./install-paths.ts";

const MODE = 0o644;

/**
 * Installs the completion script for each shell. An existing file that Quorate did not write is
 * left unchanged. Returns the paths of such files.
 */
export async function installCompletions({
  completions,
}: Pick<InstallPaths, "completions">): Promise<readonly string[]> {
  const foreign: string[] = [];
  for (const shell of SHELLS) {
    const file = completions[shell];
    const present = existsSync(file) ? readFileSync(file, "utf8") : null;
    if (present === SCRIPTS[shell]) continue;
    if (present !== null && !present.includes(SCRIPT_TITLE)) {
      foreign.push(file);
      continue;
    }
    mkdirSync(dirname(file), { recursive: true });
    await writeDurable(file, SCRIPTS[shell], MODE);
  }
  return foreign;
}
