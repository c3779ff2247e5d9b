/**
 * Draws a site whose administrator works by hand at any moment, or whose agents fail where nothing
 * runs. Each site has one entry of `CARELESS_EPISODES`, often among other commands.
 */
import { CARELESS_EPISODES } from "./careless-episodes.ts";
import { Dice } from "./dice.ts";
import { AMONG_FAULTS_MS, drawPlainSite, timeOf, timed } from "./draw-site.ts";
import { type Site, type SiteResource, slowestMs } from "./site.ts";
import { QUICK_CHECK_MS } from "./stray-copies.ts";

export interface CarelessWishes {
  readonly nodes?: number | undefined;
  readonly episode?: string | undefined;
}

const CARELESS_PERCENT = 33;
/** The first starts are usually over by then, and the answers of the first probes outdated. */
const SETTLED_MS = 18_000;
/** Slower agents would leave the episode no running resource to work on. */
const WORK_MS_MAX = 10_000;

export function isCarelessSeed(seed: number): boolean {
  return new Dice(seed ^ 0xca_4e1).percent(CARELESS_PERCENT);
}

export function drawCarelessSite(seed: number, wishes: CarelessWishes = {}): Site {
  const dice = new Dice(seed ^ 0xca4e_1e55);
  const names = Object.entries(CARELESS_EPISODES).flatMap(([name, { weight }]) =>
    Array.from({ length: weight }, () => name),
  );
  const drawn = dice.oneOf(names);
  const episode = wishes.episode ?? drawn;
  const { draw, mayHaveFaults = false } = CARELESS_EPISODES[episode]!;
  const hasFaults = dice.percent(20) && mayHaveFaults && wishes.nodes === undefined;
  const kind = hasFaults ? "faults" : "scripted";
  const nodes = wishes.nodes ?? dice.oneOf(hasFaults ? [3, 3, 5] : [2, 3, 3, 3, 4]);
  const { featureLevel: _level, ...plain } = drawQuickSite(dice, { kind, nodes });
  const base = { ...plain, resources: plain.resources.map(withOwnParameter) };
  const { lines, site = base, isAlone = false } = draw(dice, base);
  const fromMs = hasFaults ? 4_000 : SETTLED_MS;
  const share = isAlone ? 0 : dice.oneOf([0, 0, 30, 100]);
  const others = base.script
    .filter(() => dice.percent(share))
    .map((line) => line.replace(/^\d+/, String(timeOf(line) + (hasFaults ? 0 : fromMs))));
  const script = [...others, ...timed(dice, lines, fromMs + dice.below(4_000))]
    .filter((line) => !hasFaults || timeOf(line) < AMONG_FAULTS_MS)
    .toSorted((a, b) => timeOf(a) - timeOf(b));
  const resources = dice.percent(50) ? site.resources.map(withQuickChecks) : site.resources;
  return { ...site, resources, episode, script };
}

function drawQuickSite(dice: Dice, { kind, nodes }: Pick<Site, "kind" | "nodes">): Site {
  for (;;) {
    const site = drawPlainSite(dice.below(2 ** 31), {
      kind,
      nodes,
      onlyResources: kind === "faults",
    });
    if (slowestMs(site.resources) <= WORK_MS_MAX) return site;
  }
}

/** Without it, all resources of one agent would look like resources for one unit. */
function withOwnParameter(resource: SiteResource): SiteResource {
  if ("agent" in resource)
    return { ...resource, parameters: { unit: resource.id, ...resource.parameters } };
  return { ...resource, members: resource.members.map(withOwnParameter) };
}

function withQuickChecks(resource: SiteResource): SiteResource {
  if ("agent" in resource) return { ...resource, checkMs: QUICK_CHECK_MS };
  return { ...resource, members: resource.members.map(withQuickChecks) };
}
