/**
 * The control group of a run of tests: systemd needs one for each machine, and it is no namespace.
 */
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

/** Names the group of this run for the tests. */
const GROUP = "QUORATE_CONTROL_GROUP";

export interface ControlGroup {
  readonly path: string;
  /** All its processes end at once. Resolves when there is none. */
  kill(): Promise<void>;
  remove(): void;
}

/** Where groups of the second version are; null on a machine without. */
function hierarchy(): string | null {
  const mounts = readFileSync("/proc/self/mountinfo", "utf8").split("\n");
  const found = mounts.find((line) => / - cgroup2 /.test(line));
  return found?.split(" ")[4] ?? null;
}

/** Path of the group that belongs to a run; null when this machine can have none. */
export function groupOfRun(name: string): string | null {
  const home = hierarchy();
  return home === null ? null : join(home, name);
}

/** Processes that are started later find it. False where no group can be made. */
export function makeGroupOfRun(name: string): boolean {
  const path = groupOfRun(name);
  if (path === null) return false;
  try {
    mkdirSync(path);
  } catch {
    return false; // it is read-only in most containers
  }
  process.env[GROUP] = path;
  return true;
}

export function makeControlGroup(name: string): ControlGroup {
  const parent = process.env[GROUP];
  if (parent === undefined) throw new Error("this run of tests has no control group");
  const path = join(parent, name);
  mkdirSync(path);
  return {
    path,
    kill: () => killGroup(path),
    remove: () => removeGroup(path),
  };
}

/** Resolves when none of its processes is left. */
export async function killGroup(path: string): Promise<void> {
  writeFileSync(join(path, "cgroup.kill"), "1");
  while (readFileSync(join(path, "cgroup.events"), "utf8").includes("populated 1")) {
    await new Promise((next) => setTimeout(next, 5));
  }
}

/** With those in it. They must be without processes. */
export function removeGroup(path: string): void {
  if (!existsSync(path)) return;
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.isDirectory()) removeGroup(join(path, entry.name));
  }
  rmdirSync(path);
}
