/**
 * Draws a storage site in the manner of Lustre. Each target may run on one pair of servers, and has
 * an optional order after the first target, the management server. Each episode of the script gives
 * a server work, and then mixes its pause with an election, edits, and another pair's power loss.
 */
import { LOWEST_LEVEL } from "@quorate/core";
import { Dice } from "./dice.ts";
import type { Site, SitePrimitive, SiteResource } from "./site.ts";

interface Target {
  readonly id: string;
  /** The number of its preferred server, from 0. Updated as the script moves the target. */
  home: number;
}

type Line = readonly [atMs: number, text: string];

const PAIRED_PERCENT = 8;
/** The cost of a run grows with the square of its nodes, so large sites are rare. */
const SIZES = [
  { nodes: 4, perMille: 450 },
  { nodes: 6, perMille: 440 },
  { nodes: 8, perMille: 80 },
  { nodes: 16, perMille: 20 },
  { nodes: 32, perMille: 7 },
  { nodes: 64, perMille: 3 },
].flatMap(({ nodes, perMille }) => Array.from({ length: perMille }, () => nodes));
/** Larger sites have one episode, and no random faults. */
const SMALL_NODES_MAX = 6;
const WORK_MS = [50, 300, 1_000, 3_000];
const EPISODE_MS = 11_000;
/** Longer than any pause of a script. Longer silences are among the random faults. */
const TOLERANCE_MS = 10_000;

export function isPairedSeed(seed: number): boolean {
  return new Dice(seed ^ 0x9a_125).percent(PAIRED_PERCENT);
}

/** With an odd number of nodes, the last one has no targets. */
export function drawPairedSite(seed: number, wanted?: number): Site {
  const dice = new Dice(seed ^ 0x1_0572e);
  const nodes = wanted ?? dice.oneOf(SIZES);
  const isSmall = nodes <= SMALL_NODES_MAX;
  const kind = isSmall && dice.percent(30) ? "faults" : "scripted";
  const servers = nodes - (nodes % 2);
  const targets = Array.from({ length: servers / 2 + 1 }, (_, at) => ({
    id: `target${at}`,
    home: (2 * at + dice.below(2)) % servers,
  }));
  const resources = targets.map(({ id }) => drawTarget(dice, id));
  const constraints = [...targets.flatMap(locationsOf), ...drawOrders(dice, targets)];
  const lines: Line[] = [[0, "annotate target0"]];
  for (let episode = isSmall ? dice.below(2) : 0, atMs = 3_000; episode >= 0; episode--) {
    const drawn = drawEpisode(dice, targets, { servers, kind });
    for (const [afterMs, text] of drawn) lines.push([atMs + afterMs, text]);
    atMs += EPISODE_MS;
  }
  const isOld = dice.percent(10);
  if (isOld) lines.push([dice.below(EPISODE_MS), "upgrade-finish"]);
  return {
    kind,
    nodes,
    ...(isOld ? { featureLevel: LOWEST_LEVEL } : {}),
    pauseToleranceMs: TOLERANCE_MS,
    resources,
    constraints,
    script: lines.toSorted(([a], [b]) => a - b).map((line) => line.join(" ")),
  };
}

function drawTarget(dice: Dice, id: string): SiteResource {
  const mount: SitePrimitive = { id, agent: "Service", workMs: dice.oneOf(WORK_MS) };
  if (dice.percent(50)) return mount;
  const pool: SitePrimitive = { id: `${id}-pool`, agent: "Disk", workMs: dice.oneOf(WORK_MS) };
  return { id, kind: "group", members: [pool, { ...mount, id: `${id}-mount` }] };
}

function locationsOf({ id, home }: Target): readonly string[] {
  const location = (role: string, server: number, score: number): string =>
    `<rsc_location id='${id}-${role}' rsc='${id}' node='${nameOf(server)}' score='${score}' resource-discovery='exclusive'/>`;
  return [location("home", home, 20), location("partner", partnerOf(home), 10)];
}

function drawOrders(dice: Dice, [, ...others]: readonly Target[]): readonly string[] {
  if (dice.percent(70))
    return others.map(({ id }) => {
      const kind = dice.percent(10) ? "Mandatory" : "Optional";
      return `<rsc_order id='order-${id}' first='target0' then='${id}' kind='${kind}'/>`;
    });
  const references = others.map(({ id }) => `<resource_ref id='${id}'/>`).join("");
  const first = "<resource_set id='first'><resource_ref id='target0'/></resource_set>";
  const rest = `<resource_set id='rest' sequential='false'>${references}</resource_set>`;
  return [`<rsc_order id='order-set' kind='Optional'>${first}${rest}</rsc_order>`];
}

function drawEpisode(
  dice: Dice,
  targets: readonly Target[],
  { servers, kind }: { readonly servers: number; readonly kind: Site["kind"] },
): readonly Line[] {
  const target = dice.oneOf(targets);
  const elsewhere = (server: number): number =>
    (server - (server % 2) + 2 + dice.below(Math.max(1, servers - 2))) % servers;
  const reassign = (one: Target): string => {
    one.home = elsewhere(one.home);
    return `reassign ${one.id} ${nameOf(one.home)} ${nameOf(partnerOf(one.home))}`;
  };
  const workMs = 2_000;
  const lines: Line[] = dice.percent(60)
    ? [
        [0, `disable ${target.id}`],
        [workMs, `enable ${target.id}`],
      ]
    : [[workMs, reassign(target)]];
  const busy = target.home;
  const soon = (): number => workMs + dice.below(dice.oneOf([300, 1_000, 3_000]));
  if (dice.percent(70)) lines.push([soon(), reassign(target)]);
  if (dice.percent(20)) lines.push([soon(), reassign(dice.oneOf(targets))]);
  if (dice.percent(40)) lines.push([soon(), `cleanup ${dice.oneOf(targets).id}`]);
  const pausedMs = workMs + dice.below(600);
  lines.push([pausedMs, `pause ${nameOf(busy)} ${2_000 + dice.below(4_000)}`]);
  if (kind === "faults") return lines;
  for (let left = dice.below(3); left > 0; left--) lines.push([soon(), "change-dc"]);
  // Four nodes would lose quorum
  if (servers > 4 && dice.percent(60))
    lines.push([soon(), `unplug ${nameOf(elsewhere(busy))} ${3_000 + dice.below(2_000)}`]);
  return lines;
}

function partnerOf(server: number): number {
  return server % 2 === 0 ? server + 1 : server - 1;
}

function nameOf(server: number): string {
  return `n${server + 1}`;
}
