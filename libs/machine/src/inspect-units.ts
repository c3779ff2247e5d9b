/**
 * Asks systemd about the units of an agent's daemon: their real names, what starts them at boot,
 * and whether they are fit for a resource. Without an answer, only enabled-units.ts is consulted.
 */
import { existsSync } from "node:fs";
import { lstat, readlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import {
  ADMIN_UNITS,
  AGENT_PATH,
  type BootLink,
  type LinkFiles,
  SHOW_OUTPUT_MAX,
  type UnitHazard,
  type UnitStatus,
  bootHazard,
  bootLinksOf,
  canDisable,
  definitionHazards,
  isTemplate,
  parseUnitStatuses,
  showArguments,
  startersOf,
} from "@quorate/ocf";
import { type AgentType, enabledUnits, unitsOf } from "./enabled-units.ts";
import type { Run } from "./read-only-command-runner.ts";

export interface UnitFindings {
  /** The daemon's units that start at boot, and for which `systemctl disable` is the remedy. */
  readonly enabled: readonly string[];
  readonly hazards: readonly UnitHazard[];
}

type Statuses = ReadonlyMap<string, UnitStatus>;

const DEFAULT_TARGET = "default.target";
const TIMEOUT_MS = 5_000;
/** The longest chain of dependencies that is followed from a unit to the default target. */
const DEPTH_MAX = 12;
/** Where dependencies are linked, most important first. Source: systemd.unit(5). */
const UNIT_DIRECTORIES = [
  ADMIN_UNITS,
  "/run/systemd/system",
  "/run/systemd/generator",
  "/usr/local/lib/systemd/system",
  "/usr/lib/systemd/system",
  "/lib/systemd/system",
  "/run/systemd/generator.late",
];
const LINK_DIRECTORIES = ["wants", "requires", "upholds"];

/** The parent directory of `etc` is taken as the root of the file system. */
export async function inspectUnits(
  agent: AgentType,
  run: Run,
  etc = "/etc",
): Promise<UnitFindings> {
  const names = unitsOf(agent).filter((name) => !isTemplate(name));
  const root = dirname(etc);
  const canAsk = names.length > 0 && existsSync(join(root, "run/systemd/system"));
  const statuses = canAsk ? await withStarters(names, run) : null;
  if (statuses === null) return { enabled: await enabledUnits(agent, etc), hazards: [] };
  const defaultTarget = statuses.get(DEFAULT_TARGET)?.id ?? DEFAULT_TARGET;
  const enabled = new Set<string>();
  const hazards = new Map<string, UnitHazard>();
  for (const [index, name] of names.entries()) {
    const own = statuses.get(name);
    if (own === undefined) continue;
    // An OCF agent starts the daemon itself, and uses neither the unit nor its aliases
    const isUsed = agent.standard !== "ocf" && index === 0;
    const called = isUsed ? name : own.id;
    const found = isUsed ? [...definitionHazards(own)] : [];
    for (const boot of bootLinksOf(own, statuses, defaultTarget)) {
      const files = await linkFilesOf(boot, called, root);
      const isDaemon = boot.unit.id === own.id || names.includes(boot.unit.id);
      if (isDaemon && canDisable(called, own, boot, files)) enabled.add(boot.unit.id);
      else found.push(bootHazard(called, own, boot, files));
    }
    for (const hazard of found) hazards.set(hazard.remedy, hazard);
  }
  return { enabled: [...enabled], hazards: [...hazards.values()] };
}

/** Returns the units and all that start them, or null if systemd does not answer. */
async function withStarters(names: readonly string[], run: Run): Promise<Statuses | null> {
  const statuses = new Map<string, UnitStatus>();
  let next = [...new Set([...names, DEFAULT_TARGET])];
  for (let depth = 0; depth < DEPTH_MAX && next.length > 0; depth += 1) {
    const { code, stdout } = await run({
      command: "systemctl",
      args: showArguments(next),
      env: { PATH: AGENT_PATH, LC_ALL: "C" },
      timeoutMs: TIMEOUT_MS,
      outputLimit: SHOW_OUTPUT_MAX,
      cwd: "/",
    }).result;
    const found = code === 0 ? parseUnitStatuses(next, stdout) : null;
    if (found === null) return null;
    for (const [name, status] of found) statuses.set(name, status);
    const starters = [...found.values()].flatMap(startersOf);
    next = [...new Set(starters)].filter((name) => !statuses.has(name));
  }
  return statuses;
}

async function linkFilesOf(
  { unit, target }: BootLink,
  alias: string,
  root: string,
): Promise<LinkFiles> {
  const isLink = async (path: string): Promise<boolean> =>
    (await lstat(join(root, path)).catch(() => null))?.isSymbolicLink() === true;
  const isLinkedUnit = await isLink(join(ADMIN_UNITS, unit.id));
  for (const directory of UNIT_DIRECTORIES) {
    for (const kind of LINK_DIRECTORIES) {
      const own = join(directory, `${target}.${kind}`, unit.id);
      if (await isLink(own)) return { link: own, isLinkedUnit };
      const link = join(dirname(own), alias);
      const destination = await readlink(join(root, link)).catch(() => "");
      if (basename(destination) === unit.id) return { link, isLinkedUnit };
    }
  }
  return { link: null, isLinkedUnit };
}
