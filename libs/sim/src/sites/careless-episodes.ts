/** The episodes of draw-careless-site.ts. The last word `now` makes a step by hand wait for nothing. */
import type { Dice } from "./dice.ts";
import {
  type Configured,
  type Episode,
  type Target,
  isClone,
  isPromotable,
  maybe,
  targetOf,
  waysOf,
  within,
} from "./draw-episodes.ts";
import { TYPO } from "./judge/call.ts";
import { NOT_IN_PROBES } from "./site-agents.ts";
import { type SitePrimitive, type SiteResource, nodeNames, primitivesOf } from "./site.ts";

interface Drawn {
  readonly lines: Episode;
  /** Set if the episode needs another configuration. */
  readonly site?: Configured;
  /** True if no other command may come between its lines. */
  readonly isAlone?: boolean;
}

interface Entry {
  readonly weight: number;
  readonly draw: (dice: Dice, site: Configured) => Drawn;
  /** True if it leaves nodes and machines alone, and so may run among random faults. */
  readonly mayHaveFaults?: boolean;
}

export const CARELESS_EPISODES: Readonly<Record<string, Entry>> = {
  disabled: { weight: 3, draw: workWhileDisabled, mayHaveFaults: true },
  moved: { weight: 3, draw: moveWithoutMaintenance, mayHaveFaults: true },
  spare: { weight: 3, draw: startOnSpare },
  "any-moment": { weight: 4, draw: workAtAnyMoment, mayHaveFaults: true },
  "half-group": { weight: 2, draw: maintainHalfOfGroup, mayHaveFaults: true },
  switchover: { weight: 3, draw: switchOver },
  "lost-in-maintenance": { weight: 1, draw: loseNewHome },
  "old-failure": { weight: 1, draw: restartWhileUnmanaged },
  "never-ran": { weight: 3, draw: createMistyped },
  "missing-file": { weight: 3, draw: forgetFileOnSpares },
  "failed-probe": { weight: 3, draw: failProbeOnSpare },
  "former-definition": { weight: 3, draw: breakFormerDefinition },
  "fails-everywhere": { weight: 3, draw: failEverywhere },
  provider: { weight: 2, draw: needProvider },
  "hung-spare": { weight: 2, draw: hangOnSpare },
  twins: { weight: 1, draw: shareUnit },
};

/** Long enough for the reaction to an edit. */
const SETTLE_MS = 3_000;
/** Longer than an answer serves. */
const OUTDATED_MS = 12_000;
const FAILURES = ["1", "1", "1", "2", "3", "4", "5", "6", "9", "127"];
const REJECTIONS = ["2", "5", "6"];

function workWhileDisabled(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { top, id, home, spare } = target;
  const node = dice.oneOf([home, spare, spare]);
  // Of a group, only the later members may be disabled
  const disabled = dice.percent(70) ? id : primitivesOf([top]).at(-1)!.id;
  const work = `hand-start ${dice.oneOf([disabled, partOf(dice, target)])} ${node} now`;
  const end = disabled === id || dice.percent(40) ? [`enable ${disabled}`] : [`disable ${id}`];
  const lines = [`annotate ${id} ${home}`, `disable ${disabled}`, pause(dice), work];
  return { lines: [...lines, dice.oneOf([0, SETTLE_MS]), ...(dice.percent(85) ? end : [])] };
}

function moveWithoutMaintenance(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { home, spare } = target;
  return { lines: [`hand-move ${partOf(dice, target)} ${home} ${spare} now`, OUTDATED_MS] };
}

function startOnSpare(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { home, spare } = target;
  const work = `hand-start ${partOf(dice, target)} ${spare} now`;
  const begin = dice.percent(30) ? [`standby ${spare}`, work, `unstandby ${spare}`] : [work];
  const sequel = dice.percent(50) ? [] : [...relocation(dice, target, site), `unstandby ${home}`];
  return { lines: [...begin, dice.oneOf([0, SETTLE_MS]), ...sequel] };
}

/** The work falls between the steps of whatever the cluster is doing. */
function workAtAnyMoment(dice: Dice, site: Configured): Drawn {
  const lines = Array.from({ length: 1 + dice.below(3) }, (): Episode => {
    const target = targetOf(dice, dice.oneOf(site.resources));
    const { top, id, primitive, home, spare } = target;
    const node = (): string => dice.oneOf([home, spare, dice.oneOf(nodeNames(site.nodes))]);
    const part = partOf(dice, target);
    const ofRole = [`hand-promote ${id} ${node()}`, `hand-switch-over ${id} ${home} ${node()}`];
    const work = dice.oneOf([
      `hand-start ${part} ${node()}`,
      `hand-start ${part} ${node()}`,
      `hand-stop ${part} ${node()}`,
      `hand-move ${part} ${home} ${node()}`,
      ...(isPromotable(top) ? [...ofRole, ...ofRole] : []),
    ]);
    const [begin, end] = dice.oneOf([
      [`move ${id} ${node()}`, `clear ${id}`],
      [`disable ${id}`, `enable ${id}`],
      [`restart-resource ${primitive}`, `annotate ${id}`],
      [`crash ${primitive} ${home}`, `annotate ${id}`],
      [`cleanup ${id}`, `annotate ${id}`],
      ...waysOf(target, site.kind === "faults"),
    ]);
    const at = dice.below(3);
    return [begin, end].toSpliced(at, 0, `${work} now`);
  });
  return { lines: lines.flat() };
}

/** Only one member is in maintenance, but the whole group is moved. */
function maintainHalfOfGroup(dice: Dice, base: Configured): Drawn {
  const { site, target } = withGroup(dice, base);
  const { id, primitive, home, spare } = target;
  const way = dice.oneOf(waysOf({ ...target, id: primitive }, true));
  const work = [1_000, `hand-move ${id} ${home} ${spare} now`, dice.oneOf([0, 0, OUTDATED_MS])];
  return { site, lines: within(way, work) };
}

function switchOver(dice: Dice, base: Configured): Drawn {
  const database: SiteResource = {
    id: "db9-clone",
    kind: "clone",
    meta: { promotable: "true" },
    members: [{ id: "db9", agent: "Database", parameters: { unit: "db9" } }],
  };
  const { site, target } = withResource(dice, base, base.resources.find(isPromotable) ?? database);
  const { id, home, spare } = target;
  const work = dice.percent(80)
    ? [`hand-switch-over ${id} ${home} ${spare} now`]
    : [`hand-promote ${id} ${spare} now`, ...relocation(dice, target, site), `unstandby ${home}`];
  const node = dice.oneOf([home, home, spare, null, null]);
  const lines = [...work, dice.oneOf([0, OUTDATED_MS])];
  if (node === null) return { site, lines };
  return { site, lines: within([`maintain-node ${node}`, `unmaintain-node ${node}`], lines) };
}

/** The node to which a resource was moved falls silent, or leaves, before the maintenance ends. */
function loseNewHome(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { id, home, spare } = target;
  const loss = dice.percent(65) ? [`fall-silent ${spare}`] : [`node-stop ${spare}`, SETTLE_MS];
  const work = [`hand-move ${id} ${home} ${spare}`, SETTLE_MS, ...loss];
  return { lines: [...within(dice.oneOf(waysOf(target, true)), work), OUTDATED_MS] };
}

function restartWhileUnmanaged(dice: Dice, base: Configured): Drawn {
  const onFail = { monitor: dice.oneOf(["fence", "fence", "standby", "restart"]) };
  const { site, target } = withResource(dice, base, { ...service("app9"), onFail });
  const { id, home } = target;
  const restart = [`hand-stop ${id} ${home}`, 6_000, `hand-start ${id} ${home}`, 6_000];
  return { site, lines: within([`unmanage ${id}`, `manage ${id}`], restart) };
}

/** The agent fails on every node, with any code. */
function createMistyped(dice: Dice, site: Configured): Drawn {
  const value = `${TYPO}${dice.oneOf(FAILURES)}${dice.percent(60) ? NOT_IN_PROBES : ""}`;
  const { primitive } = targetOf(dice, dice.oneOf(site.resources));
  const id = dice.percent(75) ? "new5" : primitive;
  const mistake = `${id === primitive ? "set-parameter" : "create-mistyped"} ${id} size ${value}`;
  const correction = dice.oneOf([`set-parameter ${id} size 1`, `cleanup ${id}`, "revert 1"]);
  return { lines: [mistake, dice.oneOf([SETTLE_MS, OUTDATED_MS]), correction] };
}

function forgetFileOnSpares(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { primitive, spare } = target;
  const where = dice.oneOf([spare, "all"]);
  const lack = `remove-file ${primitive} ${where} ${dice.oneOf(REJECTIONS)}`;
  return { lines: [lack, ...relocation(dice, target, site), OUTDATED_MS, "repair"] };
}

function failProbeOnSpare(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { id, primitive, spare } = target;
  const breaks = (task: string): string =>
    `break ${primitive} ${task} ${dice.oneOf(["1", "1", "1", ...FAILURES, "hang"])} ${spare}`;
  const sequel = dice.percent(50) ? relocation(dice, target, site) : [];
  const probe = dice.oneOf([`cleanup ${id}`, `cleanup-on ${id} ${spare}`]);
  return { lines: [breaks("probe"), breaks("stop"), probe, 6_000, ...sequel, 6_000, "repair"] };
}

/** A parameter is changed in maintenance. Before or after the cleanup, its old value stops working. */
function breakFormerDefinition(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { id, primitive, home } = target;
  const name = dice.oneOf(["path", "size", "size"]);
  const change = [`set-parameter ${primitive} ${name} 2`, `hand-remount ${primitive}`];
  const removal = `break-others ${primitive} ${name}=2 ${dice.oneOf(["1", ...FAILURES])}`;
  const isEarly = dice.percent(30);
  const work = [...change, 500, ...(isEarly ? [removal] : []), `cleanup ${id}`, SETTLE_MS];
  const stop = dice.oneOf([`ban ${id} ${home}`, `standby ${home}`, `disable ${id}`]);
  const later = [SETTLE_MS, ...(isEarly ? [] : [removal]), stop, OUTDATED_MS];
  const end = ["repair", `clear ${id}`, `enable ${id}`];
  return { lines: [...within([`maintain ${id}`, `unmaintain ${id}`], work), ...later, ...end] };
}

/** A resource that has run can neither start nor stop on any node. */
function failEverywhere(dice: Dice, site: Configured): Drawn {
  const { primitive, home } = singleTarget(dice, site);
  const breaks = (task: string): string =>
    `break ${primitive} ${task} ${dice.oneOf(["1", "1", ...FAILURES])} all`;
  const crash = `crash ${primitive} ${home}`;
  return { lines: [breaks("start"), breaks("stop"), crash, 2 * OUTDATED_MS, "repair"] };
}

function needProvider(dice: Dice, base: Configured): Drawn {
  const container: SitePrimitive = { ...service("container9"), provider: "engine9" };
  const members = [{ ...service("engine9"), workMs: dice.oneOf([50, 1_000]) }, container];
  const { site, target } = withResource(dice, base, { id: "group9", kind: "group", members });
  const { id, home, spare } = target;
  const lines = dice.oneOf([
    [`cleanup ${id}`],
    [`power-cut ${spare}`, OUTDATED_MS],
    [`power-cut ${home}`, OUTDATED_MS],
    [`crash container9 ${home}`],
    relocation(dice, target, site),
  ]);
  return { site, lines: [...lines, SETTLE_MS] };
}

function hangOnSpare(dice: Dice, site: Configured): Drawn {
  const target = singleTarget(dice, site);
  const { primitive, spare } = target;
  const fault = `break ${primitive} probe ${dice.oneOf(["hang", "hang", "1", "5"])} ${spare}`;
  const copy = maybe(dice, `hand-start ${primitive} ${spare} now`);
  return { lines: [fault, ...copy, ...relocation(dice, target, site), 2 * OUTDATED_MS, "repair"] };
}

/** Two resources for one unit run on different nodes. A strict probe would confuse them too. */
function shareUnit(dice: Dice, base: Configured): Drawn {
  const ids = ["left9", "right9"];
  const twins = ids.map((id) => ({ ...service(id), parameters: { unit: "shared" } }));
  const apart = "<rsc_colocation id='apart' rsc='right9' with-rsc='left9' score='-INFINITY'/>";
  const id = dice.oneOf(ids);
  const lines = dice.oneOf([
    [`crash ${id} home:${id}`],
    [`disable ${id}`, pause(dice), `enable ${id}`],
    [`restart-resource ${id}`],
  ]);
  const site = { ...base, resources: twins, constraints: [apart] };
  // The patrol must not take the twin for a second copy either
  return { site, lines: [...lines, 6 * OUTDATED_MS, `annotate ${id}`], isAlone: true };
}

/** Returns a reason for the resource to start on another node. */
function relocation(dice: Dice, { id, primitive, home }: Target, { nodes }: Configured): Episode {
  return dice.oneOf([
    [`standby ${home}`],
    [`ban ${id} ${home}`, OUTDATED_MS, `clear ${id}`],
    [`crash ${primitive} ${home}`],
    [nodes > 2 ? `power-cut ${home}` : `unplug ${home} 8000`],
  ]);
}

/** Prefers a resource that is not cloned, because a clone has no spare. */
function singleTarget(dice: Dice, { resources }: Configured): Target {
  const single = resources.filter((one) => !isClone(one));
  return targetOf(dice, dice.oneOf(single.length > 0 && dice.percent(85) ? single : resources));
}

/** Returns the resource, or one of its primitives. */
function partOf(dice: Dice, { id, primitive }: Target): string {
  return dice.oneOf([id, id, primitive]);
}

function pause(dice: Dice): number {
  return dice.oneOf([0, SETTLE_MS, OUTDATED_MS, OUTDATED_MS]);
}

interface Extended {
  readonly site: Configured;
  readonly target: Target;
}

function withGroup(dice: Dice, site: Configured): Extended {
  const members = [{ ...service("disk9"), agent: "Disk" } as const, service("app9")];
  const drawn = site.resources.find((one) => "kind" in one && one.kind === "group");
  return withResource(dice, site, drawn ?? { id: "group9", kind: "group", members });
}

/** Adds the resource, unless the site has it. */
function withResource(dice: Dice, site: Configured, top: SiteResource): Extended {
  const resources = site.resources.includes(top) ? site.resources : [...site.resources, top];
  return { site: { ...site, resources }, target: targetOf(dice, top) };
}

function service(id: string): SitePrimitive {
  return { id, agent: "Service", parameters: { unit: id } };
}
