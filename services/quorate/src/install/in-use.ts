/**
 * Which folders the processes of this machine use: their programs, libraries, open files and
 * arguments.
 */
import { readFileSync, readdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";

/** Of this process and of those that began it nobody needs to know. */
export function foldersInUse(folders: readonly string[], proc = "/proc"): Set<string> {
  const used = new Set<string>();
  const own = String(process.pid);
  for (const pid of readdirSync(proc)) {
    if (!/^\d+$/.test(pid) || pid === own) continue;
    const traces = tracesOf(join(proc, pid));
    for (const folder of folders) if (traces.includes(`${folder}/`)) used.add(folder);
  }
  return used;
}

/** Each with a slash at its end, so that the name of a folder is not found in a longer one. */
function tracesOf(process: string): string {
  const links = ["cwd", "exe", ...listed(join(process, "fd")).map((name) => join("fd", name))];
  const paths = links.map((name) => attempt(() => readlinkSync(join(process, name))));
  const texts = ["cmdline", "maps"].map((name) =>
    attempt(() => readFileSync(join(process, name), "latin1")),
  );
  return [...paths, ...texts].map((text) => `${text}/`).join("\n");
}

function listed(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return []; // it has ended
  }
}

function attempt(read: () => string): string {
  try {
    return read();
  } catch {
    return ""; // it has ended, or is a thread of the kernel
  }
}
