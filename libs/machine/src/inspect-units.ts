/**
 * Asks systemd about the units of an agent's daemon: their real names, what starts them at boot,
 * and whether they are fit for a resource. Without an answer, only enabled-units.ts is consulted.
 */
import { existsSync } from "node:fs";
import { lstat, readlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import {
  ADMIN_UNITS,
  type BootLink,
  type LinkFiles,
  type UnitHazard,
  type UnitStatus,
  bootHazard,
  bootLinksOf,
  definitionHazards,
  isTemplate,
  startersOf,
} from "@quorate/ocf";
import { type AgentType, enabledUnits, unitsOf } from "./enabled-units.ts";
import type { Run } from "./read-only-command-runner.ts";
import { showUnits } from "./show-units.ts";

export interface UnitFindings {
  /** The reasons for which the daemon starts at boot. */
  readonly atBoot: readonly Pick<UnitHazard, "text" | "remedy">[];
  /** The faults of the unit's definition. */
  readonly hazards: readonly UnitHazard[];
}

type Statuses = ReadonlyMap<string, UnitStatus>;

const DEFAULT_TARGET = "default.target";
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

/**
 * Returns the findings for each agent, in order. The parent directory of `etc` is taken as the root
 * of the file system.
 */
export async function inspectUnits(
  agents: readonly AgentType[],
  run: Run,
  etc = "/etc",
): Promise<readonly UnitFindings[]> {
  const root = dirname(etc);
  const names = agents.flatMap(plainUnitsOf);
  const canAsk = names.length > 0 && existsSync(join(root, "run/systemd/system"));
  const statuses = canAsk ? await withStarters(names, run) : null;
  return Promise.all(
    agents.map(async (agent) => {
      if (statuses !== null) return findingsOf(agent, statuses, root);
      return { atBoot: (await enabledUnits(agent, etc)).map(enabledHazard), hazards: [] };
    }),
  );
}

function plainUnitsOf(agent: AgentType): readonly string[] {
  return unitsOf(agent).filter((name) => !isTemplate(name));
}

function enabledHazard(unit: string): UnitFindings["atBoot"][number] {
  return { text: `${unit} is enabled`, remedy: `systemctl disable --now ${unit}` };
}

async function findingsOf(
  agent: AgentType,
  statuses: Statuses,
  root: string,
): Promise<UnitFindings> {
  const defaultTarget = statuses.get(DEFAULT_TARGET)?.id ?? DEFAULT_TARGET;
  const atBoot = new Map<string, UnitHazard>();
  const hazards: UnitHazard[] = [];
  for (const [index, name] of plainUnitsOf(agent).entries()) {
    const own = statuses.get(name);
    if (own === undefined) continue;
    // An OCF agent starts the daemon itself, and uses neither the unit nor its aliases
    const isUsed = agent.standard !== "ocf" && index === 0;
    const called = isUsed ? name : own.id;
    if (isUsed) hazards.push(...definitionHazards(own));
    for (const boot of bootLinksOf(own, statuses, defaultTarget)) {
      const hazard = bootHazard(called, own, boot, await linkFilesOf(boot, called, root));
      atBoot.set(hazard.remedy, hazard);
    }
  }
  return { atBoot: [...atBoot.values()], hazards };
}

/** Returns the units and all that start them, or null if systemd does not answer. */
async function withStarters(names: readonly string[], run: Run): Promise<Statuses | null> {
  const statuses = new Map<string, UnitStatus>();
  let next = [...new Set([...names, DEFAULT_TARGET])];
  for (let depth = 0; depth < DEPTH_MAX && next.length > 0; depth += 1) {
    const found = await showUnits(next, run);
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
