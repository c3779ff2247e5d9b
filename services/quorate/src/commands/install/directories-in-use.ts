/**
 * Finds the directories that running processes use for executables, libraries, open files or
 * arguments.
 */
import { readFileSync, readdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";

/** Returns the subset of `directories` that any other process is using. */
export function directoriesInUse(directories: readonly string[], proc = "/proc"): Set<string> {
  const used = new Set<string>();
  const own = String(process.pid);
  for (const pid of readdirSync(proc)) {
    if (!/^\d+$/.test(pid) || pid === own) continue;
    const traces = pathsUsedBy(join(proc, pid));
    for (const directory of directories) if (traces.includes(`${directory}/`)) used.add(directory);
  }
  return used;
}

/**
 * Returns the paths that a process refers to. Each path gets a trailing slash, so that a search for
 * `/a/b/` does not match `/a/bc`.
 */
function pathsUsedBy(process: string): string {
  const links = ["cwd", "exe", ...listed(join(process, "fd")).map((name) => join("fd", name))];
  const paths = links.map((name) => attempt(() => readlinkSync(join(process, name))));
  const texts = ["cmdline", "maps"].map((name) =>
    attempt(() => readFileSync(join(process, name), "latin1")),
  );
  return [...paths, ...texts].map((text) => `${text}/`).join("\n");
}

function listed(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return []; // the process has exited
  }
}

function attempt(read: () => string): string {
  try {
    return read();
  } catch {
    return ""; // the process has exited, or is a kernel thread
  }
}
