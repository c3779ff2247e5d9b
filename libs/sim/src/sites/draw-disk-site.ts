/**
 * Draws a site of file servers, each with a disk of its own. The administrator mistypes and swaps
 * devices, and formats, copies and restores disks, while the servers move and fail. Some sites only
 * have a disk that fsck holds, or a stall of all disks.
 */
import { LOWEST_LEVEL } from "@quorate/core";
import { Dice } from "./dice.ts";
import { COPY } from "./site-luns.ts";
import { type Site, type SitePrimitive, type SiteResource, nodeNames } from "./site.ts";

interface Server {
  readonly top: SiteResource;
  readonly mount: string;
  readonly device: string;
}

type Line = readonly [atMs: number, text: string];

const DISK_PERCENT = 6;
const WORK_MS = [50, 50, 300, 1_000, 3_000];
/** The first starts, and the end of an upgrade, are usually over by then. */
const STARTED_MS = 8_000;
const EPISODE_MS = 9_000;
/** Long enough for the alarm about a held start, and for another reading of its disk. */
const LASTING_MS = 30_000;

export function isDiskSeed(seed: number): boolean {
  return new Dice(seed ^ 0xd1_5c0).percent(DISK_PERCENT);
}

export function drawDiskSite(seed: number, wanted?: number): Site {
  const dice = new Dice(seed ^ 0xd15c_517e);
  const kind = wanted === undefined && dice.percent(30) ? "faults" : "scripted";
  const nodes = wanted ?? dice.oneOf(kind === "faults" ? [3, 3, 5] : [2, 3, 3, 4]);
  const prefix = dice.percent(30) ? "vd" : "lun";
  const count = dice.oneOf([2, 2, 3, 4]);
  const servers = Array.from({ length: count }, (_, at) => drawServer(dice, prefix, at));
  const resources = servers.map(({ top }) => top);
  if (kind === "scripted" && dice.percent(20)) {
    const script = scriptOf(drawQuietEpisode(dice, dice.oneOf(servers), nodes));
    return { kind, nodes, resources, constraints: [], script };
  }
  const isOld = kind === "scripted" && dice.percent(15);
  const lines: Line[] = isOld ? [[STARTED_MS / 2, "upgrade-finish"]] : [];
  const episodes = dice.oneOf([1, 2]);
  for (let episode = 0; episode < episodes; episode++)
    for (const [afterMs, text] of drawEpisode(dice, servers, { kind, nodes }))
      lines.push([STARTED_MS + episode * EPISODE_MS + afterMs, text]);
  if (kind === "scripted" && dice.percent(30))
    lines.push([STARTED_MS + episodes * EPISODE_MS + LASTING_MS, "annotate fs0"]);
  return {
    kind,
    nodes,
    ...(isOld ? { featureLevel: LOWEST_LEVEL } : {}),
    resources,
    constraints: drawOrders(dice, servers),
    script: scriptOf(lines),
  };
}

function scriptOf(lines: readonly Line[]): readonly string[] {
  return lines.toSorted(([a], [b]) => a - b).map((line) => line.join(" "));
}

/**
 * These have no other moves. A stop in a stall does get its node fenced, and no look can find a
 * program that takes a disk just before its mount.
 */
function drawQuietEpisode(dice: Dice, { top, device }: Server, nodes: number): readonly Line[] {
  const node = dice.oneOf(nodeNames(nodes));
  const beside = dice.oneOf([`cleanup ${top.id}`, "change-dc", `restart policy-engine ${node}`]);
  const fromMs = 3 * STARTED_MS;
  const lines: readonly Line[] = dice.percent(50)
    ? [[fromMs, `stall-disks ${LASTING_MS}`]]
    : [
        [STARTED_MS, `disable ${top.id}`],
        [fromMs - 1_000, `hold-disk ${device} ${node}`],
        [fromMs, `enable ${top.id}`],
      ];
  const besideMs = fromMs + dice.below(10_000);
  return [...lines, [besideMs, beside], [fromMs + LASTING_MS, "release-disks"]];
}

function drawServer(dice: Dice, prefix: string, number: number): Server {
  // Without a WWID, `uuid_is_shared` allows two mounts by design
  const isCopy = number === 2 && dice.percent(40) && prefix === "lun";
  const device = isCopy ? `${prefix}0${COPY}` : `${prefix}${number}`;
  const parameters = { device, ...(isCopy ? { uuid_is_shared: "true" } : {}) };
  const id = `fs${number}`;
  const mount: SitePrimitive = { id, agent: "Filesystem", workMs: dice.oneOf(WORK_MS), parameters };
  const daemon: SitePrimitive = { id: `daemon${number}`, agent: "Service" };
  const group: SiteResource = { id: `server${number}`, kind: "group", members: [mount, daemon] };
  return { top: dice.percent(50) ? mount : group, mount: id, device };
}

function drawOrders(dice: Dice, [first, ...others]: readonly Server[]): readonly string[] {
  return others.flatMap(({ top: { id } }) => {
    if (dice.percent(60)) return [];
    const kind = dice.oneOf(["Mandatory", "Optional"]);
    return `<rsc_order id='order-${id}' first='${first!.top.id}' then='${id}' kind='${kind}'/>`;
  });
}

function drawEpisode(
  dice: Dice,
  servers: readonly Server[],
  { kind, nodes }: Pick<Site, "kind" | "nodes">,
): readonly Line[] {
  const one = dice.oneOf(servers);
  const other = dice.oneOf(servers.filter((server) => server !== one));
  const node = dice.oneOf(nodeNames(nodes));
  const elsewhere = dice.oneOf(nodeNames(nodes).filter((name) => name !== node));
  const { id } = one.top;
  const loss = `${kind === "faults" ? `crash ${one.mount}` : "power-cut"} home:${one.mount}`;
  const slips = [
    [`mistype-device ${one.mount} ${other.device}`],
    [
      `mistype-device ${one.mount} ${other.device}`,
      `set-parameter ${one.mount} device ${one.device}`,
    ],
    [`swap-devices ${one.mount} ${one.device} ${other.mount} ${other.device}`],
    [`swap-links ${one.device} ${other.device}`, `restart-resource ${one.top.id}`],
    [
      `swap-links ${one.device} ${other.device}`,
      `crash ${one.mount} home:${one.mount}`,
      "restore-links",
    ],
    [`disable ${id}`, `format ${one.device}`, `enable ${id}`],
    [`link-local-disk ${one.device} ${node}`, `move ${id} ${node}`, `clear ${id}`],
    [`link-local-disk ${one.device} spare:${one.mount}`, `restart-resource ${id}`, loss],
    [`disable ${id}`, `roll-back-disk ${one.device}`, `enable ${id}`, `accept-disk ${one.mount}`],
    ...[`move ${id} ${elsewhere}`, kind === "faults" ? loss : `power-cut ${node}`].map((last) => [
      `disable ${id}`,
      `move ${id} ${node}`,
      `copy-disk ${one.device} ${node}`,
      `enable ${id}`,
      last,
      `clear ${id}`,
    ]),
  ];
  const soon = (): number => dice.below(dice.oneOf([300, 1_500, 4_000]));
  const lines: Line[] = [];
  for (const steps of [
    dice.oneOf(slips),
    ...drawDisturbances(dice, [one, other], { kind, nodes }),
  ]) {
    let atMs = 0;
    for (const text of steps) lines.push([(atMs += soon()), text]);
  }
  return lines;
}

function drawDisturbances(
  dice: Dice,
  servers: readonly Server[],
  { kind, nodes }: Pick<Site, "kind" | "nodes">,
): readonly (readonly string[])[] {
  return Array.from({ length: dice.below(4) }, () => {
    const { top, mount } = dice.oneOf(servers);
    const node = dice.oneOf(nodeNames(nodes));
    const ofResources = [
      [`move ${top.id} ${node}`, `clear ${top.id}`],
      [`restart-resource ${top.id}`],
      [`disable ${top.id}`, `enable ${top.id}`],
      [`maintain ${top.id}`, `unmaintain ${top.id}`],
      [`cleanup ${top.id}`],
      [`rename ${mount}`],
      ["revert 1"],
      [`crash ${mount} home:${mount}`],
      [`spoil ${mount} ${dice.oneOf(["start", "stop"])} ${dice.oneOf(["1", "hang"])}`],
    ];
    const ofMachines = [
      [`power-cut home:${mount}`],
      [`standby ${node}`, `unstandby ${node}`],
      [`restart ${dice.oneOf(["executor", "policy-engine"])} ${node}`],
      ["change-dc"],
    ];
    return dice.oneOf(kind === "faults" ? ofResources : [...ofResources, ...ofMachines]);
  });
}
