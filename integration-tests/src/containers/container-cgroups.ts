/**
 * Manages the cgroups of a test's containers. Cgroups are not namespaced, so they must be removed
 * explicitly.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const PLACE = "/sys/fs/cgroup";

/**
 * Returns a cgroup path below this process's cgroup, so that this process's CPU limit also covers
 * the containers.
 */
export function ownGroup(name: string): string {
  const groups = readFileSync("/proc/self/cgroup", "utf8");
  const [, path = "/"] = /^\d+:(?:cpu|cpu,cpuacct):(.*)$/m.exec(groups) ?? [];
  return join(path, name);
}

/** Removes the empty cgroups whose path contains `name`. */
export function removeGroups(name: string): void {
  const found = [PLACE, "-depth", "-type", "d", "-path", `*/${name}*`];
  spawnSync("find", [...found, "-exec", "rmdir", "{}", "+"], { stdio: "ignore" });
}
