/**
 * Finds systemd units that start a daemon at boot although a cluster resource manages that daemon.
 * This is common on Debian, which enables the unit of every installed daemon. The check only reads
 * the symlinks that `systemctl enable` creates, and runs no program.
 */
import { readdir, readlink } from "node:fs/promises";
import { join } from "node:path";
import { UNITS_OF_AGENTS } from "@quorate/health";
import { unitOfScript } from "@quorate/ocf";

const UNIT_SUFFIX = /\.(?:service|socket|mount|automount|swap|target|timer|path)$/;
const RUNLEVELS = ["2", "3", "4", "5"];

export interface AgentType {
  /** `ocf`, `systemd`, `service` or `lsb`. */
  readonly standard: string;
  readonly type: string;
}

/**
 * Returns the full names, such as `nginx.service`, of the enabled units that start the agent's
 * daemon.
 */
export async function enabledUnits(agent: AgentType, etc = "/etc"): Promise<readonly string[]> {
  const candidates = unitsOf(agent);
  if (candidates.length === 0) return [];
  const system = join(etc, "systemd/system");
  const folders = (await filesIn(system)).filter((name) => /\.(?:wants|requires)$/.test(name));
  const links = await Promise.all(folders.map((name) => filesIn(join(system, name))));
  const isScript = agent.standard === "lsb" || agent.standard === "service";
  const enabled = new Set([...links.flat(), ...(isScript ? await enabledScripts(etc) : [])]);
  const found: string[] = [];
  for (const unit of candidates.filter((name) => enabled.has(name))) {
    const isMasked = (await readlink(join(system, unit)).catch(() => null)) === "/dev/null";
    if (!isMasked) found.push(unit);
  }
  return found;
}

/** Returns the units that may start the agent's daemon. A unit that the agent uses comes first. */
export function unitsOf({ standard, type }: AgentType): readonly string[] {
  const name = standard === "lsb" ? unitOfScript(type) : type;
  const own = ["systemd", "service", "lsb"].includes(standard) ? [name] : [];
  const names = standard === "ocf" ? (UNITS_OF_AGENTS.get(type) ?? []) : own;
  return names.flatMap((one) => {
    const stem = one.replace(/\.service$/, "");
    return UNIT_SUFFIX.test(stem) ? [stem] : [`${stem}.service`, `${stem}.socket`];
  });
}

/** Returns the enabled init scripts, under the unit names that systemd generates for them. */
async function enabledScripts(etc: string): Promise<readonly string[]> {
  const links = await Promise.all(RUNLEVELS.map((level) => filesIn(join(etc, `rc${level}.d`))));
  return links.flat().flatMap((link) => (/^S\d\d./.test(link) ? unitOfScript(link.slice(3)) : []));
}

function filesIn(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch(() => []);
}
