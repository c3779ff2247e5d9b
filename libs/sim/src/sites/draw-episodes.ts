/**
 * Draws the episodes of a fallible administrator: lines of a script that make sense only together.
 * `home:ID` stands for the node on which the resource runs, and `spare:ID` for another one.
 */
import type { Dice } from "./dice.ts";
import { RENAMED, TYPO } from "./judge/call.ts";
import { type Site, type SiteResource, flatten, primitivesOf } from "./site.ts";

export type Configured = Omit<Site, "script">;

/** Lines without their times. A number is an additional pause in ms. */
export type Episode = readonly (string | number)[];

/** A top-level resource, and the words for its nodes and one of its primitives. */
export interface Target {
  readonly top: SiteResource;
  readonly id: string;
  readonly primitive: string;
  readonly home: string;
  readonly spare: string;
}

type Maintenance = readonly [begin: string, end: string];

const REJECTIONS = ["2", "5", "6"];
const FAILURES = ["1", "1", "1", "1", "4", "6", "hang"];
/** Long enough for the stops of a node, or for the reaction to an edit. */
const SETTLE_MS = 3_000;
/** Longer than a monitor interval and the bound of the judge of outages. */
const LONG_MS = 16_000;

const EPISODES = [
  { draw: typo, weight: 2, isOnMachines: false },
  { draw: manualWork, weight: 3, isOnMachines: false },
  { draw: newPath, weight: 2, isOnMachines: false },
  { draw: untying, weight: 2, isOnMachines: false },
  { draw: failingSpare, weight: 2, isOnMachines: true },
  { draw: stoppedNode, weight: 1, isOnMachines: true },
  { draw: exchangedNode, weight: 5, isOnMachines: true },
] as const;

/** Returns any episode. Among random faults, machines and nodes are left alone. */
export function drawEpisode(dice: Dice, site: Configured, onlyResources: boolean): Episode {
  const kinds = EPISODES.filter(({ isOnMachines }) => !isOnMachines || site.kind !== "faults");
  const { draw, isOnMachines } = dice.oneOf(
    kinds.flatMap((one) => Array.from({ length: one.weight }, () => one)),
  );
  // A clone has no spare, and may run on any number of nodes
  const single = site.resources.filter((one) => !isClone(one));
  const prefersSingle = isOnMachines && single.length > 0 && dice.percent(80);
  const target = targetOf(dice, dice.oneOf(prefersSingle ? single : site.resources));
  return draw(dice, { target, site, ways: waysOf(target, onlyResources) });
}

/**
 * Returns an episode after which every running copy must stay as it is, and the site for it.
 * That site has no colocation or preference that could take the resource back.
 */
export function drawHarmlessEpisode(
  dice: Dice,
  site: Configured,
): { readonly site: Configured; readonly episode: Episode } {
  const candidates = site.resources.filter((one) => !isClone(one) || isPromotable(one));
  const target = targetOf(dice, dice.oneOf(candidates.length > 0 ? candidates : site.resources));
  const { top, id, primitive, home, spare } = target;
  const [whole, own, ofNode, unmanaged] = waysOf(target, false);
  const remount = [`set-parameter ${primitive} path 2`, `hand-remount ${primitive}`];
  const switchOver = [`hand-switch-over ${id} ${home} ${spare}`, ...maybe(dice, `cleanup ${id}`)];
  const ofClone = isPromotable(top) && dice.percent(70) ? switchOver : null;
  const hasPolicy = primitivesOf([top]).some(({ onFail = {} }) => "monitor" in onFail);
  // The monitors of an unmanaged resource go on, and their failure has its usual effects
  const ways = [whole!, own!, ofNode!, ...(hasPolicy ? [] : [unmanaged!])];
  const episode =
    isClone(top) || dice.percent(15)
      ? within(dice.oneOf([whole!, own!]), ofClone ?? [...remount, 500, `cleanup ${id}`])
      : within(dice.oneOf(ways), dice.oneOf([moveByHand, spoiledSpare])(dice, target));
  // If they find it stopped, the resources that are ordered after it must stop
  const isSeenToMove =
    episode[0] === unmanaged![0] && episode.some((line) => String(line).startsWith("hand-move"));
  const keepsOrders = !isClone(top) && !isSeenToMove;
  const constraints = site.constraints.filter(
    (xml) => !xml.includes(`'${id}'`) || (keepsOrders && xml.startsWith("<rsc_order")),
  );
  return { site: { ...site, constraints }, episode: [...episode, SETTLE_MS, "repair"] };
}

/**
 * Returns a failure beside a resource that stays in maintenance for longer than its recovery takes.
 */
export function drawLongMaintenance(dice: Dice, site: Configured): Episode {
  const at = 1 + dice.below(site.resources.length - 1);
  const user = targetOf(dice, site.resources[at]!);
  // A resource depends only on earlier ones
  const earlier = site.resources.slice(0, at);
  const ordered = earlier.filter(({ id }) =>
    site.constraints.some((xml) => xml.includes(`first='${id}' then='${user.id}'`)),
  );
  const { primitive, home } = targetOf(dice, dice.oneOf(ordered.length > 0 ? ordered : earlier));
  const node = dice.oneOf([home, home, user.home]);
  const failure = dice.oneOf([
    [`crash ${primitive} ${node}`],
    [`crash ${primitive} ${node}`],
    [`spoil ${primitive} ${dice.oneOf(["stop", "demote"])} 1`, `crash ${primitive} ${node}`],
    [`break ${primitive} monitor 1 ${node}`],
  ]);
  const other = targetOf(dice, dice.oneOf(site.resources));
  const sequel = dice.oneOf([
    [],
    [`crash ${other.primitive} ${other.home}`],
    [`unplug ${other.home} 25000`],
  ]);
  return within(dice.oneOf(waysOf(user, true)), [...failure, 5_000, ...sequel, LONG_MS]);
}

interface Setting {
  readonly target: Target;
  readonly site: Configured;
  readonly ways: readonly Maintenance[];
}

function typo(dice: Dice, { target: { primitive }, ways }: Setting): Episode {
  const name = dice.oneOf(["path", "verbosity", "size"]);
  const value = `${TYPO}${dice.oneOf([...REJECTIONS, "6"])}`;
  const id = dice.percent(50) ? primitive : "new5";
  const mistake = `${id === primitive ? "set-parameter" : "create-mistyped"} ${id} ${name} ${value}`;
  const corrections = [
    [`set-parameter ${id} ${name} 1`],
    [`unset-parameter ${id} ${name}`],
    [`cleanup ${id}`, `set-parameter ${id} ${name} 1`],
    [`set-parameter ${id} ${name} ${TYPO}6`, `unset-parameter ${id} ${name}`],
    [`delete native ${id}`],
    ["revert 1"],
    [],
  ];
  const begin = dice.percent(20)
    ? within(dice.oneOf(ways), [mistake, ...maybe(dice, `cleanup ${id}`)])
    : [mistake];
  return [...begin, dice.oneOf([0, SETTLE_MS, SETTLE_MS]), ...dice.oneOf(corrections)];
}

function manualWork(dice: Dice, { target, ways }: Setting): Episode {
  const { top, id, primitive, home, spare } = target;
  const some = dice.oneOf([id, primitive]);
  const ofRole = [[`hand-switch-over ${id} ${home} ${spare}`], [`hand-promote ${id} ${spare}`]];
  const work = dice.oneOf([
    moveByHand(dice, target),
    [`hand-move ${some} ${home} ${spare}`],
    [`hand-start ${some} ${spare}`],
    [`hand-stop ${some} ${home}`],
    [`hand-stop ${id} ${home}`],
    [`hand-stop ${id} ${home}`],
    [`hand-stop ${id} ${home}`, `cleanup ${id}`, `hand-start ${id} ${dice.oneOf([home, spare])}`],
    ...(isPromotable(top) ? [...ofRole, ...ofRole, ...ofRole] : []),
  ]);
  return within(dice.oneOf(ways), work);
}

function moveByHand(dice: Dice, { id, home, spare }: Target): Episode {
  return [
    `hand-move ${id} ${home} ${spare}`,
    ...maybe(dice, `hand-uninstall ${id} ${home} ${dice.oneOf(["5", "5", "2"])}`),
    ...maybe(dice, `cleanup ${id}`),
  ];
}

function newPath(dice: Dice, { target: { primitive, home, spare }, ways }: Setting): Episode {
  const path = dice.oneOf(["1", "2"]);
  const id = dice.percent(20) ? `${primitive}${RENAMED}` : primitive;
  const change =
    id === primitive
      ? `set-parameter ${id} path ${path}`
      : `rename-with-path ${primitive} ${id} ${path}`;
  const work = dice.oneOf([[], [], [`hand-remount ${id}`], [`hand-move ${id} ${home} ${spare}`]]);
  const way = dice.oneOf(ways);
  const lines = within(way, [change, ...work, ...(dice.percent(60) ? [`cleanup ${id}`] : [])]);
  // The maintenance of a renamed primitive ends under its new name
  return [...lines.slice(0, -1), way[1].replace(new RegExp(` ${primitive}$`), ` ${id}`)];
}

function failingSpare(dice: Dice, { target, ways }: Setting): Episode {
  const work = dice.percent(75) ? spoiledSpare(dice, target) : [`unplug ${target.spare} 8000`];
  return [...within(dice.oneOf(ways), work), SETTLE_MS, "repair"];
}

function spoiledSpare(dice: Dice, { primitive, spare }: Target): Episode {
  const breaks = (task: string): string =>
    `break ${primitive} ${task} ${dice.oneOf(FAILURES)} ${spare}`;
  return [breaks("probe"), ...(dice.percent(80) ? [breaks("stop")] : [])];
}

function stoppedNode(dice: Dice, { target: { id, home }, ways }: Setting): Episode {
  const stop = `${dice.percent(85) ? "node-stop" : "system-shutdown"} ${home}`;
  const off = dice.percent(25) ? [`unplug ${home} ${dice.oneOf(["3000", "8000"])}`] : [];
  const [begin, end] = dice.oneOf(ways);
  const rest = dice.percent(50) ? [`cleanup ${id}`, ...off, end] : [end, ...off];
  const remedy = `${dice.percent(75) ? "node-start" : "fence"} ${home}`;
  return [begin, stop, SETTLE_MS, ...rest, SETTLE_MS, remedy];
}

function exchangedNode(dice: Dice, setting: Setting): Episode {
  const { target, site, ways } = setting;
  const { home } = target;
  if (site.nodes === 2) return stoppedNode(dice, setting);
  const [begin, end] = dice.oneOf(ways);
  const stop = dice.percent(85) ? [`node-stop ${home}`, SETTLE_MS] : [];
  const change = dice.oneOf([
    "remove-node",
    "remove-node",
    "move-disk",
    "replace-machine",
    "replace-store",
  ]);
  const rest = [`${change} ${home}`, end];
  return [begin, ...stop, ...(dice.percent(70) ? rest : rest.toReversed()), SETTLE_MS];
}

function untying(dice: Dice, setting: Setting): Episode {
  const { resources, constraints } = setting.site;
  const ofGroups = flatten(resources).flatMap((group): readonly Episode[] => {
    if ("agent" in group || group.kind !== "group") return [];
    const { id } = group.members[0]!;
    const moving = [`dissolve ${group.id} ${id} home:${id}`, SETTLE_MS, `clear ${id}`];
    return [moving, moving, [`dissolve ${group.id}`], [`delete native ${group.id}`]];
  });
  const ofOrders = constraints.flatMap((xml): readonly Episode[] => {
    const [, then, first] = /^<rsc_order id='order-([^']+)' first='([^']+)'/.exec(xml) ?? [];
    if (first === undefined) return [];
    const isColocated = constraints.some((one) => one.includes(`id='with-${then}'`));
    const ids = `order-${then}${isColocated && dice.percent(70) ? `,with-${then}` : ""}`;
    return [[`untie-and-ban ${ids} ${first} home:${first}`, SETTLE_MS, `clear ${first}`]];
  });
  const episodes = [...ofGroups, ...ofOrders];
  return episodes.length === 0 ? newPath(dice, setting) : dice.oneOf(episodes);
}

export function targetOf(dice: Dice, top: SiteResource): Target {
  const { id } = top;
  const { id: primitive } = dice.oneOf(primitivesOf([top]));
  return { top, id, primitive, home: `home:${id}`, spare: `spare:${id}` };
}

/** Returns the maintenance of the cluster, the resource and its node, and `is-managed=false`. */
export function waysOf({ id, home }: Target, onlyResources: boolean): readonly Maintenance[] {
  const own: Maintenance = [`maintain ${id}`, `unmaintain ${id}`];
  const unmanaged: Maintenance = [`unmanage ${id}`, `manage ${id}`];
  if (onlyResources) return [own, unmanaged];
  const ofNode: Maintenance = [`maintain-node ${home}`, `unmaintain-node ${home}`];
  return [["maintenance-mode true", "maintenance-mode false"], own, ofNode, unmanaged];
}

export function within([begin, end]: Maintenance, work: Episode): Episode {
  return [begin, ...work, 300, end];
}

export function maybe(dice: Dice, line: string): Episode {
  return dice.percent(35) ? [line] : [];
}

export function isClone(resource: SiteResource): boolean {
  return "kind" in resource && resource.kind === "clone";
}

export function isPromotable({ meta }: SiteResource): boolean {
  return meta?.["promotable"] === "true";
}
