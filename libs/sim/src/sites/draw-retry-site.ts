/**
 * Draws a site with one troubled resource among its neighbours. Its starts or promotions fail for
 * a cause that passes, or its daemon dies soon after each start.
 */
import { ALL } from "./agent-faults.ts";
import { Dice } from "./dice.ts";
import { type Site, type SitePrimitive, type SiteResource, nodeNames } from "./site.ts";

type Line = readonly [atMs: number, text: string];

interface Layout {
  readonly nodes: readonly string[];
  readonly resources: readonly SiteResource[];
  readonly constraints: readonly string[];
  /** The troubled primitive, and the top-level resource that contains it. */
  readonly id: string;
  readonly top: string;
  readonly isCloned: boolean;
  /** The primitive beside which it must run, or its own id. */
  readonly base: string;
}

interface Cause {
  readonly node: string;
  readonly how: string;
  readonly lastsMs: number;
}

interface Episode {
  readonly lines: readonly Line[];
  /** When its cause ends. */
  readonly lastsMs: number;
}

const RETRY_PERCENT = 5;
const STARTED_MS = 15_000;
/** Covers the longest pause between two tries, so that a missing one is seen. */
const TAIL_MS = 145_000;
/** Ends before the first try, between later ones, just before the last, and after it. */
const CAUSES_MS = [
  8_000, 25_000, 25_000, 60_000, 60_000, 140_000, 140_000, 300_000, 590_000, 720_000,
];
const DISK_CAUSES_MS = [900_000, 900_000, 900_000, 1_500_000, 3_590_000];
const OUTCOMES = "1 1 1 1 1 1 5 5 2 hang 6".split(" ");
const DISK_OUTCOMES = "disk disk disk disk 1 5 hang refusal".split(" ");
const SHAPES = [
  "alone",
  "alone",
  "on-disk",
  "on-disk",
  "disk",
  "disk",
  "in-group",
  "clone",
  "database",
  "on-primary",
  "on-clone",
] as const;
const OPT_OUTS: readonly Partial<SitePrimitive>[] = [
  { meta: { "failure-timeout": "3h" } },
  { meta: { "migration-threshold": "2" } },
  { meta: { "migration-threshold": "5" } },
  { onFail: { start: "stop" } },
  { onFail: { stop: "block" } },
];

export function isRetrySeed(seed: number): boolean {
  return new Dice(seed ^ 0x4e7_4135).percent(RETRY_PERCENT);
}

export function drawRetrySite(seed: number, wanted?: number): Site {
  const dice = new Dice(seed ^ 0x4e74_517e);
  const drawn = dice.oneOf([2, 2, 3, 3, 3, 4]);
  const layout = withNeighbours(dice, drawLayout(dice, nodeNames(wanted ?? drawn)));
  const dies = layout.id !== "fs" && dice.percent(35);
  const episode = dies ? drawDeaths(dice, layout) : drawCause(dice, layout);
  const lines = [...episode.lines, ...drawDisturbances(dice, layout, episode)];
  const endMs = Math.max(episode.lastsMs, ...lines.map(([atMs]) => atMs)) + TAIL_MS;
  return {
    kind: "scripted",
    nodes: layout.nodes.length,
    episode: dies ? "dying daemon" : "passing cause",
    judgesRetries: true,
    resources: layout.resources,
    constraints: layout.constraints,
    script: [...lines, [endMs, "repair"] as const]
      .toSorted(([a], [b]) => a - b)
      .map(([atMs, text]) => `${STARTED_MS + atMs} ${text}`),
  };
}

function drawLayout(dice: Dice, nodes: readonly string[]): Layout {
  const own = {
    workMs: dice.oneOf([50, 50, 500, 2_000]),
    ...(dice.percent(15) && dice.oneOf(OPT_OUTS)),
  };
  const app: SitePrimitive = { ...service("app"), ...own };
  const fs: SitePrimitive = { id: "fs", agent: "Filesystem", parameters: { device: "lun0" } };
  const db: SitePrimitive = { id: "db", agent: "Database" };
  const plain = { nodes, constraints: [], id: "app", top: "app", base: "app", isCloned: false };
  const grouped = (...members: readonly SitePrimitive[]): Layout => ({
    ...plain,
    resources: [{ id: "stack", kind: "group", members }],
    top: "stack",
    base: members[0]!.id,
  });
  const cloned = (member: SitePrimitive): SiteResource => ({
    id: `${member.id}-clone`,
    kind: "clone",
    members: [member],
    meta: { interleave: "true", ...(member.agent === "Database" && { promotable: "true" }) },
  });
  const asClone = (member: SitePrimitive): Layout => {
    const { id } = member;
    return {
      ...plain,
      resources: [cloned(member)],
      id,
      top: `${id}-clone`,
      base: id,
      isCloned: true,
    };
  };
  switch (dice.oneOf(SHAPES)) {
    case "alone":
      return { ...plain, resources: [app] };
    case "on-disk":
      return grouped(fs, app);
    case "disk":
      return { ...grouped({ ...fs, ...own }, service("app")), id: "fs" };
    case "in-group":
      return grouped(service("ip"), app, service("front"));
    case "clone":
      return asClone(app);
    case "database":
      return asClone({ ...db, ...own });
    case "on-primary": {
      const constraints = [
        colocation("app", "db-clone", "score='INFINITY' with-rsc-role='Promoted'"),
        order("db-clone", "app", "first-action='promote' then-action='start'"),
      ];
      return { ...plain, resources: [cloned(db), app], constraints, base: "db" };
    }
    case "on-clone": {
      const constraints = [colocation("app", "store-clone"), order("store-clone", "app")];
      return { ...plain, resources: [cloned(service("store")), app], constraints };
    }
  }
}

function withNeighbours(dice: Dice, layout: Layout): Layout {
  const { top, nodes, isCloned } = layout;
  const first = top === "db-clone" ? "first-action='promote' then-action='start'" : "";
  const role = top === "db-clone" ? "with-rsc-role='Promoted'" : "";
  const together = (id: string): string => colocation(id, top, `score='INFINITY' ${role}`);
  const kinds: Readonly<Record<string, readonly string[]>> = {
    bystander: [],
    user: [together("user"), order(top, "user", first)],
    remote: [order(top, "remote", first)],
    companion: [together("companion")],
    follower: [
      colocation("follower", top, "score='50'"),
      order(top, "follower", "kind='Optional'"),
    ],
    ...(!isCloned && {
      rival: [colocation("rival", top, "score='-INFINITY'")],
      tethered: [
        together("tethered"),
        ...nodes.slice(1).map((node) => location("tethered", node, "-INFINITY")),
      ],
    }),
  };
  const chosen = Object.entries(kinds).filter(([id]) => dice.percent(id === "tethered" ? 6 : 17));
  const home = !isCloned && dice.percent(40) ? [location(top, "n1", "1000")] : [];
  return {
    ...layout,
    resources: [...layout.resources, ...chosen.map(([id]) => service(id))],
    constraints: [...layout.constraints, ...chosen.flatMap(([, ties]) => ties), ...home],
  };
}

function drawCause(dice: Dice, { id, base, nodes }: Layout): Episode {
  const task = id === "db" && dice.percent(65) ? "promote" : "start";
  const drawOn = (node: string): Cause => {
    const how = dice.oneOf(id === "fs" ? DISK_OUTCOMES : OUTCOMES);
    const times = how === "disk" && dice.percent(25) ? DISK_CAUSES_MS : CAUSES_MS;
    return { node, how, lastsMs: Math.round((dice.oneOf(times) * (85 + dice.below(16))) / 100) };
  };
  const causes = dice.percent(60) ? [drawOn(ALL)] : nodes.map(drawOn);
  const lines = causes.map(({ node, how, lastsMs }): Line => [
    0,
    `break-for ${id} ${task} ${how} ${node} ${lastsMs}`,
  ]);
  lines.push([1, `crash-everywhere ${id}`]);
  const endsMs = causes.map(({ lastsMs }) => lastsMs);
  // Beside a running base, only one node is tried
  const lastsMs = base === id ? Math.min(...endsMs) : Math.max(...endsMs);
  // By then, the stops after the first failures are usually over
  if (dice.percent(15) && lastsMs > 50_000)
    lines.push([25_000, `break-for ${id} stop ${dice.oneOf(["1", "hang"])} all 50000`]);
  // The other nodes may have failures whose last try is over
  const lossMs = lastsMs + dice.oneOf([TAIL_MS, TAIL_MS, 700_000]);
  if (dice.percent(15)) lines.push([lossMs, `power-off host:${id} 400000`]);
  return { lines, lastsMs };
}

function drawDeaths(dice: Dice, { id, nodes }: Layout): Episode {
  const livesMs = dice.oneOf([200, 1_000, 1_000, 5_000, 10_000, 55_000]);
  const lastsMs = livesMs > 10_000 ? 240_000 : dice.oneOf([20_000, 90_000, 90_000, 240_000]);
  const where = dice.oneOf([`host:${id}`, `host:${id}`, `host:${id}`, ALL]);
  const lines: Line[] = [[0, `die-soon ${id} ${where} ${livesMs} ${lastsMs}`]];
  if (dice.percent(20)) {
    const others = dice.oneOf([[`spare:${id}`], nodes.slice(1)]);
    for (const node of others) lines.unshift([0, `break-for ${id} start 1 ${node} ${lastsMs}`]);
  }
  // The cluster forgets a row of failures after ten minutes, but must not forget the ban
  if (dice.percent(12)) lines.push([700_000, `crash-everywhere ${id}`]);
  return { lines, lastsMs };
}

/** At most one node is off, and one in standby. */
function drawDisturbances(dice: Dice, layout: Layout, { lastsMs }: Episode): readonly Line[] {
  const { id, top, base, nodes, isCloned } = layout;
  const anyNode = (): string => dice.oneOf([`host:${base}`, dice.oneOf(nodes)]);
  const lasts = (): number => dice.oneOf([5_000, 30_000, 100_000]);
  const resting = dice.oneOf(nodes);
  const rescue = `hand-rescue ${id} ${base === id ? dice.oneOf(nodes) : `host:${base}`}`;
  const choices: readonly (readonly Line[])[] = [
    [[0, "change-dc"]],
    [[0, `restart policy-engine ${anyNode()}`]],
    [[0, `restart executor ${anyNode()}`]],
    [[0, `power-off ${anyNode()} ${20_000 + lasts()}`]],
    [
      [0, `standby ${resting}`],
      [lasts(), `unstandby ${resting}`],
    ],
    [
      [0, `unmanage ${top}`],
      [lasts(), `manage ${top}`],
    ],
    [[0, dice.oneOf([`cleanup ${top}`, `cleanup-on ${top} ${anyNode()}`])]],
    ...(isCloned || id === "fs" ? [] : [[[0, rescue] as const], [[0, rescue] as const]]),
  ];
  const count = dice.oneOf([0, 1, 1, 2, 3]);
  const chosen = new Set(Array.from({ length: count }, () => dice.oneOf(choices)));
  return [...chosen].flatMap((lines) => {
    // Half of them strike when a try is due
    const nearTryMs = dice.oneOf([10_000, 30_000, 70_000]) + dice.below(7_000);
    const atMs = dice.percent(50) ? nearTryMs : dice.below(lastsMs + 20_000);
    return lines.map(([afterMs, text]): Line => [atMs + afterMs, text]);
  });
}

function service(id: string): SitePrimitive {
  return { id, agent: "Service", parameters: { name: id } };
}

function colocation(id: string, primary: string, more = "score='INFINITY'"): string {
  return `<rsc_colocation id='with-${id}' rsc='${id}' with-rsc='${primary}' ${more}/>`;
}

function order(first: string, then: string, more = ""): string {
  return `<rsc_order id='order-${then}' first='${first}' then='${then}' ${more}/>`;
}

function location(id: string, node: string, score: string): string {
  return `<rsc_location id='place-${id}-${node}' rsc='${id}' node='${node}' score='${score}'/>`;
}
