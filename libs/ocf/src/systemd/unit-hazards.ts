/** Finds what makes a unit unfit for a resource, and says how to fix it. */
import { unitTypeOf } from "./unit-name.ts";
import { type UnitStatus, isFromInitScript, isWrapper } from "./unit-status.ts";

export interface UnitHazard {
  readonly text: string;
  /** A command, or an instruction that begins with a verb. */
  readonly remedy: string;
  /** False if the remedy changes the cluster's configuration instead of the machines. */
  readonly isForEveryNode: boolean;
}

/** A dependency through which a target that starts at boot starts a resource's unit. */
export interface BootLink {
  /** The resource's unit, or a unit that starts it. */
  readonly unit: UnitStatus;
  readonly target: string;
}

/** The facts about a `BootLink` that systemd does not report. */
export interface LinkFiles {
  /** The symbolic link in a `.wants` or similar directory that makes the dependency, or null. */
  readonly link: string | null;
  /** True if the unit's file in /etc is a symbolic link, as after `systemctl link`. */
  readonly isLinkedUnit: boolean;
}

type Statuses = ReadonlyMap<string, UnitStatus>;

export const ADMIN_UNITS = "/etc/systemd/system";

/** Returns the units whose start also starts `status`, at once or on an event. */
export function startersOf({ wantedBy, triggeredBy }: UnitStatus): readonly string[] {
  return [...wantedBy, ...triggeredBy];
}

/**
 * Returns the dependencies that start `unit` at boot. `statuses` has all its direct and indirect
 * starters, and `defaultTarget` is the real name of the target that systemd boots into.
 */
export function bootLinksOf(
  unit: UnitStatus,
  statuses: Statuses,
  defaultTarget: string,
): readonly BootLink[] {
  if (unit.loadState !== "loaded") return [];
  const starters = (status: UnitStatus): readonly UnitStatus[] =>
    startersOf(status).flatMap((name) => statuses.get(name) ?? []);
  const isTarget = ({ id }: UnitStatus): boolean => unitTypeOf(id) === "target";
  const startsAtBoot = (target: UnitStatus): boolean =>
    reachable(target, starters).some(({ id }) => id === defaultTarget);
  return reachable(unit, (one) => starters(one).filter((next) => !isTarget(next))).flatMap((one) =>
    starters(one)
      .filter((next) => isTarget(next) && startsAtBoot(next))
      .map(({ id }) => ({ unit: one, target: id })),
  );
}

/**
 * True if `systemctl disable` removes the dependency and nothing that the resource needs. It also
 * deletes the unit's aliases, and the link to a unit file outside systemd's directories. `name` is
 * the name by which the resource calls its unit `own`.
 */
function canDisable(name: string, own: UnitStatus, { unit }: BootLink, files: LinkFiles): boolean {
  if (isFromInitScript(unit)) return true;
  const usesAlias = unit.id === own.id && name !== own.id;
  return files.link?.startsWith(`${ADMIN_UNITS}/`) === true && !usesAlias && !files.isLinkedUnit;
}

export function bootHazard(
  name: string,
  own: UnitStatus,
  boot: BootLink,
  files: LinkFiles,
): UnitHazard {
  const subject = name === own.id ? name : `${name}, an alias of ${own.id},`;
  const how =
    boot.unit.id === own.id ? "is enabled" : `is started by ${boot.unit.id}, which is enabled`;
  const text = `${subject} ${how}`;
  if (canDisable(name, own, boot, files)) {
    return {
      text,
      remedy: `systemctl disable --now ${quoted(boot.unit.id)}`,
      isForEveryNode: true,
    };
  }
  const reload = `systemctl daemon-reload && systemctl stop ${quoted(boot.unit.id)}`;
  return { text, remedy: `${removal(boot, files)} ${reload}`, isForEveryNode: true };
}

/** Returns the hazards of the unit's own definition. */
export function definitionHazards(status: UnitStatus): readonly UnitHazard[] {
  const refusal = {
    text: `${status.id} has RefuseManualStop=yes: every stop fails, and the node is fenced`,
    remedy: `set RefuseManualStop=no with \`systemctl edit ${quoted(status.id)}\``,
    isForEveryNode: true,
  };
  return [
    ...(isWrapper(status) ? [wrapperHazard(status)] : []),
    ...(status.refusesManualStop ? [refusal] : []),
  ];
}

function wrapperHazard({ id, members, wants }: UnitStatus): UnitHazard {
  const services = [...new Set([...members, ...wants])].filter(
    (one) => unitTypeOf(one) === "service",
  );
  const others = services.filter((one) => !members.includes(one));
  const lasting = others.length === 0 ? "" : `, and its stop leaves ${others.join(", ")} running`;
  const text = `${id} runs no daemon itself: it stays "Started" when a daemon dies${lasting}`;
  const agents = services.map((one) => `systemd:${one.replace(/\.service$/, "")}`);
  const real = agents.length === 0 ? "the daemon's own unit" : agents.join(", ");
  return { text, remedy: `use ${real} instead`, isForEveryNode: false };
}

/** Returns the first part of a remedy, which a command follows. */
function removal({ unit, target }: BootLink, { link }: LinkFiles): string {
  if (unit.sourcePath === "/etc/fstab") {
    return "add noauto to its line in /etc/fstab, remove x-systemd.automount, then run";
  }
  if (link === null) return `remove ${unit.id} from the dependencies in ${target}, then run`;
  if (link.startsWith(`${ADMIN_UNITS}/`)) return `rm ${quoted(link)} &&`;
  // A generator or an upgrade would recreate the link. A link to /dev/null in /etc overrides it.
  const [directory = "", file = ""] = link.split("/").slice(-2);
  const own = `${ADMIN_UNITS}/${directory}`;
  return `mkdir -p ${quoted(own)} && ln -s /dev/null ${quoted(`${own}/${file}`)} &&`;
}

function quoted(word: string): string {
  return word.includes("\\") ? `'${word}'` : word;
}

/** Returns `first` and all units that `next` leads to, each once. */
function reachable(
  first: UnitStatus,
  next: (status: UnitStatus) => readonly UnitStatus[],
): readonly UnitStatus[] {
  const found = new Map([[first.id, first]]);
  for (const status of found.values()) {
    for (const one of next(status)) if (!found.has(one.id)) found.set(one.id, one);
  }
  return [...found.values()];
}
