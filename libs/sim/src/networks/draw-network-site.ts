/** Draws a network site: its cabling, its services, and up to three episodes that may overlap. */
import { Dice } from "../sites/dice.ts";
import { timeOf } from "../sites/draw-site.ts";
import { nodeNames } from "../sites/site.ts";
import type { SegmentPlan } from "../world/segments.ts";
import { type NetworkSite, SERVICE_NAMES, type Service } from "./network-site.ts";

type Line = readonly [afterMs: number, text: string];
type Layout = Omit<NetworkSite, "script">;

const NETWORK_PERCENT = 8;
const AGENTS = ["pgsqlms", "pgsql", "drbd", "Stateful"] as const;
/** Below the grace, around it, above it, and above the long grace. */
const LASTS_MS = [1_500, 5_000, 15_000, 30_000, 30_000, 100_000];

export function isNetworkSeed(seed: number): boolean {
  return new Dice(seed ^ 0x2e7_5eed).percent(NETWORK_PERCENT);
}

export function drawNetworkSite(seed: number, wanted?: number): NetworkSite {
  const dice = new Dice(seed ^ 0x2e7_517e);
  const drawn = dice.oneOf([2, 2, 3, 3, 3, 3, 4]);
  const nodes = wanted ?? drawn;
  const hasDmz = dice.percent(40);
  const segments = [
    { name: "lan", number: 0, isLink: true, ...drawClientSide(dice) },
    ...(dice.percent(65)
      ? [{ name: "san", number: 1, isLink: true, isDirect: nodes === 2 && dice.percent(50) }]
      : []),
    ...(hasDmz ? [{ name: "dmz", number: 2, ...drawClientSide(dice) }] : []),
  ];
  const choices = hasDmz ? [["lan"], ["dmz"], ["dmz"], ["lan", "dmz"], ["dmz", "lan"]] : [["lan"]];
  const services = SERVICE_NAMES.slice(0, dice.oneOf([1, 1, 2, 3])).map((name) =>
    drawService(dice, { name, networks: dice.oneOf(choices) }, nodes),
  );
  const layout = { nodes, segments, services, stickiness: dice.oneOf([1, 100, 100]) };
  const script: string[] = [];
  let atMs = 0;
  for (let left = dice.oneOf([1, 2, 2, 3]); left > 0; left--) {
    for (const [afterMs, text] of drawEpisode(dice, layout))
      script.push(`${atMs + afterMs} ${text}`);
    atMs += dice.below(dice.oneOf([2_000, 15_000, 50_000]));
  }
  return { ...layout, script: script.toSorted((a, b) => timeOf(a) - timeOf(b)) };
}

function drawClientSide(dice: Dice): Partial<SegmentPlan> {
  const manager = {
    flushMs: dice.oneOf([0, 1_000, 6_000]),
    restoreMs: dice.oneOf([100, 1_000, 5_000]),
  };
  return {
    hasRouter: dice.percent(65),
    ...(dice.percent(6) && { isMute: true }),
    ...(dice.percent(30) && { manager }),
  };
}

function drawService(dice: Dice, base: Pick<Service, "name" | "networks">, nodes: number): Service {
  const kind = dice.oneOf(["group", "group", "colocated", "database"] as const);
  const node = dice.oneOf(nodeNames(nodes));
  const other = dice.oneOf(nodeNames(nodes).filter((name) => name !== node));
  const hasHome = kind !== "database" && dice.percent(30);
  return {
    ...base,
    kind,
    workMs: dice.oneOf([50, 50, 500, 2_000]),
    ...(hasHome && { home: { node, score: dice.oneOf([50, 1_000]) } }),
    ...(nodes > 2 && dice.percent(15) && { bannedFrom: other }),
    ...(dice.percent(10) && { checksLink: true }),
    ...(kind === "database" && { agent: dice.oneOf(AGENTS) }),
  };
}

function drawEpisode(dice: Dice, { nodes, segments, services }: Layout): readonly Line[] {
  const names = nodeNames(nodes);
  const { name, networks, kind } = dice.oneOf(services);
  const [host, spare] = [`host:${name}`, `spare:${name}`];
  const network = dice.percent(85) ? dice.oneOf(networks) : dice.oneOf(segments).name;
  const anyNode = (): string => dice.oneOf([host, spare, dice.oneOf(names)]);
  const lasts = (): number => Math.round((dice.oneOf(LASTS_MS) * (50 + dice.below(50))) / 100);
  const soon = (): number => dice.below(dice.oneOf([1_000, 5_000, 20_000]));
  const cut = (node: string, lastsMs = lasts()): string =>
    `${dice.oneOf(["pull", "pull", "block"])} ${network} ${node} ${lastsMs}`;
  const fault = dice.oneOf(["no-carrier", "dead"]);
  const late = (): number => dice.below(dice.oneOf([500, 5_000, 5_000, 40_000, 90_000]));
  const periodMs = dice.oneOf([400, 2_000, 6_000, 6_000]);
  const rounds = Math.ceil(dice.oneOf([20_000, 70_000]) / (2 * periodMs));
  const flap = (node: string): string =>
    `flap ${network} ${node} ${fault} ${periodMs} ${periodMs} ${rounds}`;
  const island = `cut-uplink ${network} ${lasts()} ${host} ${nodes > 2 ? spare : ""}`.trim();
  const episodes: readonly (readonly Line[])[] = [
    [[0, cut(host)]],
    [[0, cut(host)]],
    [[0, cut(anyNode())]],
    [
      [0, cut(spare)],
      [soon(), cut(host)],
    ],
    [
      [0, cut(spare, 40_000)],
      [15_000, `power-cut ${host} ${lasts()}`],
    ],
    [[0, `reboot-switch ${network} ${lasts()} ${fault} ${names.map(late).join(" ")}`]],
    [[0, `reboot-switch ${network} ${lasts()} ${fault} ${names.map(late).join(" ")}`]],
    [[0, flap(host)]],
    names.map((node, at) => [at * periodMs, flap(node)]),
    [
      [0, `kill-router ${network} ${lasts()}`],
      [soon(), cut(anyNode())],
    ],
    [[0, island]],
    // The address moves while no announcement is forwarded
    [
      ...names.map((node): Line => [0, `block ${network} ${node} 30000`]),
      [soon(), dice.oneOf([`pull ${network} ${host} 25000`, `move ${name} ${spare} 3000`])],
    ],
    ...(kind === "database"
      ? [
          [
            [0, `lag ${spare} 60000`],
            [20_000, cut(host, 30_000)],
          ] as const,
        ]
      : []),
  ];
  const disturbances = [
    `power-cut ${anyNode()} ${lasts()}`,
    `restart policy-engine ${anyNode()}`,
    `restart executor ${anyNode()}`,
    "change-dc",
    `standby ${anyNode()} 5000`,
    `move ${name} ${dice.oneOf(names)} 5000`,
  ];
  const beside: readonly Line[] = dice.percent(30) ? [[soon(), dice.oneOf(disturbances)]] : [];
  return [...dice.oneOf(episodes), ...beside];
}
