/** Draws a site whose scheduler lies. */
import { Dice } from "./dice.ts";
import { drawSite } from "./draw-site.ts";
import { type Site, nodeNames } from "./site.ts";

/** Longer than `pause-tolerance`: the node is lost while its resources are still active. */
const CROWD_PER_NODE = 8;
const FROZEN_MS = 9_000;

export function drawLyingSite(seed: number, wanted?: number): Site {
  const dice = new Dice(seed ^ 0x11e5);
  const nodes = wanted ?? dice.oneOf([2, 3, 3, 3, 4]);
  const hasFaults = nodes > 2 && dice.percent(25);
  const kind = hasFaults ? "faults" : "scripted";
  const site = drawSite(seed, { kind, nodes, onlyResources: hasFaults });
  const freeze = `${dice.below(8_000)} pause ${dice.oneOf(nodeNames(nodes))} ${FROZEN_MS}`;
  const script = !hasFaults && dice.percent(50) ? [freeze, ...site.script] : site.script;
  return { ...site, script, hasLyingScheduler: true };
}

/** Adds independent services, which make the executors busy enough to gather their results. */
export function withCrowd(site: Site): Site {
  const extras = Array.from({ length: CROWD_PER_NODE * site.nodes }, (_, at) => ({
    id: `extra${at + 1}`,
    agent: "Service" as const,
  }));
  return { ...site, resources: [...site.resources, ...extras] };
}
