/**
 * Control groups of the containers of a test: they are of no namespace, and stay when nobody
 * removes them.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const PLACE = "/sys/fs/cgroup";

/**
 * Below the group of this process: whoever limits the processors of that limits the containers too.
 */
export function ownGroup(name: string): string {
  const groups = readFileSync("/proc/self/cgroup", "utf8");
  const [, path = "/"] = /^\d+:(?:cpu|cpu,cpuacct):(.*)$/m.exec(groups) ?? [];
  return join(path, name);
}

/** Those that have no process any more. */
export function removeGroups(name: string): void {
  const found = [PLACE, "-depth", "-type", "d", "-path", `*/${name}*`];
  spawnSync("find", [...found, "-exec", "rmdir", "{}", "+"], { stdio: "ignore" });
}
