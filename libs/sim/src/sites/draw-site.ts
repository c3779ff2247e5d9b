/** Draws a site, and the script of an administrator who does not wait for the cluster. */
import { LOWEST_LEVEL } from "@quorate/core";
import { Dice } from "./dice.ts";
import { drawConfiguration } from "./draw-configuration.ts";
import {
  type Configured,
  type Episode,
  drawEpisode,
  drawHarmlessEpisode,
  drawLongMaintenance,
} from "./draw-episodes.ts";
import {
  type Site,
  type SiteResource,
  flatten,
  nodeNames,
  primitivesOf,
  slowestMs,
} from "./site.ts";
import type { Argument, Step } from "./step.ts";
import { STEPS } from "./steps.ts";

export interface SiteShape extends Pick<Site, "kind" | "nodes"> {
  /** Leaves nodes and cluster alone, because another actor of the run relies on them. */
  readonly onlyResources?: boolean;
}

/** A script among random faults ends before they do. */
export const AMONG_FAULTS_MS = 28_000;
/** The first starts are usually over by then. */
const STARTED_MS = 4_000;
const PROPERTIES = {
  "batch-limit": ["1", "3"],
  "node-action-limit": ["1", "2"],
  "start-failure-is-fatal": ["false"],
  "shutdown-lock": ["true"],
};

/** Returns the site of a seed that has no random faults, or null if the seed has them. */
export function drawCalmSite(seed: number, nodes: number | undefined): Site | null {
  const dice = new Dice(seed ^ 0xca_1b);
  if (dice.percent(33)) return null;
  const share = dice.below(100);
  const settled = share < 20 ? "harmless" : "maintained";
  const kind = share < 36 ? settled : "scripted";
  return drawSite(seed, { kind, nodes: nodes ?? dice.oneOf([2, 2, 3, 3, 3, 4]) });
}

export function drawSite(seed: number, shape: SiteShape): Site {
  const { kind, onlyResources = false } = shape;
  const plain = drawPlainSite(seed, shape);
  const dice = new Dice(seed ^ 0xfa_111b);
  const site: Site = {
    ...plain,
    resources: plain.resources.map((one) => withValidation(dice, one)),
  };
  if (kind === "maintained") {
    const harmless = drawHarmlessEpisode(dice, site);
    return { ...harmless.site, script: timed(dice, harmless.episode, 0) };
  }
  if (kind === "harmless") return site;
  if (dice.percent(25)) {
    if (kind === "faults" || dice.percent(35)) return site;
    return { ...site, script: timed(dice, drawLongMaintenance(dice, site), 2 * STARTED_MS) };
  }
  const episodes = Array.from({ length: dice.oneOf([1, 1, 2]) }, () =>
    timed(dice, drawEpisode(dice, site, onlyResources), STARTED_MS + dice.below(8_000)),
  );
  // Many other commands would often end the maintenance or the resource before the episode does
  const others = dice.percent(50) ? site.script : site.script.filter(() => dice.percent(25));
  const script = [...others, ...episodes.flat()]
    .filter((line) => kind !== "faults" || timeOf(line) < AMONG_FAULTS_MS)
    .toSorted((a, b) => timeOf(a) - timeOf(b));
  return { ...site, script };
}

function withValidation(dice: Dice, resource: SiteResource): SiteResource {
  if ("agent" in resource)
    return dice.percent(35) ? { ...resource, validatesOnlyInStart: true } : resource;
  return { ...resource, members: resource.members.map((one) => withValidation(dice, one)) };
}

export function timed(dice: Dice, episode: Episode, fromMs: number): readonly string[] {
  let atMs = fromMs;
  return episode.flatMap((line) => {
    atMs += typeof line === "number" ? line : 100 + dice.below(dice.oneOf([300, 1_500, 3_000]));
    return typeof line === "number" ? [] : `${atMs} ${line}`;
  });
}

export function timeOf(line: string): number {
  return Number.parseInt(line, 10);
}

/** Draws a site whose administrator makes no typo, and leaves running machines alone. */
export function drawPlainSite(
  seed: number,
  { kind, nodes, onlyResources = false }: SiteShape,
): Site {
  const dice = new Dice(seed ^ 0x51_7e5);
  const site: Configured = {
    kind,
    nodes,
    ...(dice.percent(20) ? { featureLevel: LOWEST_LEVEL } : {}),
    // A run with random faults draws its own options
    properties: kind === "faults" ? {} : dice.someOf(8, PROPERTIES),
    ...drawConfiguration(dice, { kind, nodes }),
  };
  const hasMishaps = dice.percent(50);
  const isAllowed = ({ isHarmless, scope, isMishap }: Step): boolean => {
    if (kind === "harmless") return isHarmless === true;
    if (scope === "machine" && kind === "faults") return false;
    return (hasMishaps || isMishap !== true) && (!onlyResources || scope === undefined);
  };
  const names = Object.entries(STEPS).flatMap(([name, step]) =>
    isAllowed(step) ? Array.from({ length: step.weight }, () => name) : [],
  );
  return { ...site, script: drawScript(dice, site, names) };
}

function drawScript(dice: Dice, site: Configured, names: readonly string[]): readonly string[] {
  const longMs = Math.max(4_000, slowestMs(site.resources) / 2);
  const pause = (): number => dice.below(dice.oneOf([30, 300, 1_500, longMs]));
  const lines: { atMs: number; text: string }[] = [];
  const add = (atMs: number, text: string): void => void lines.push({ atMs, text });
  const isAmongFaults = site.kind === "faults";
  let atMs = 0;
  for (let left = 4 + dice.below(isAmongFaults ? 8 : 12); left > 0; left--) {
    atMs += pause() * (isAmongFaults ? 3 : 1);
    const name = dice.oneOf(names);
    const { takes, sequels = [] } = STEPS[name]!;
    const words = takes.map((argument) => drawArgument(dice, site, argument));
    add(atMs, [name, ...words].join(" "));
    const sequel = sequels.length === 0 ? [] : dice.oneOf(sequels);
    const [node, primitive] = (["node", "primitive"] as const).map((argument) =>
      drawArgument(dice, site, argument),
    );
    let laterMs = atMs;
    for (const line of sequel) {
      laterMs += pause() + pause();
      const text = line.replace(/\$(\d)/g, (_, at) => words[Number(at) - 1]!);
      if (site.kind !== "harmless" || STEPS[text.split(" ")[0]!]!.isHarmless === true)
        add(laterMs, text.replace("NODE", node!).replace("PRIMITIVE", primitive!));
    }
  }
  if (site.featureLevel !== undefined && dice.percent(70))
    add(dice.below(atMs + 1), "upgrade-finish");
  if (!isAmongFaults && dice.percent(40)) {
    // Soon after a command, so that the DC has to rebuild its knowledge in the middle of the work
    const daemon = site.kind === "harmless" || dice.percent(50) ? "policy-engine" : "executor";
    add(dice.oneOf(lines).atMs + pause(), `restart ${daemon} ${drawArgument(dice, site, "node")}`);
  }
  if (site.kind === "scripted" && dice.percent(25)) {
    let laterMs = dice.below(atMs + 1);
    for (const text of drawApplications(dice, site)) add((laterMs += pause()), text);
  }
  return lines
    .filter((line) => !isAmongFaults || line.atMs < AMONG_FAULTS_MS)
    .toSorted((a, b) => a.atMs - b.atMs)
    .map((line) => `${line.atMs} ${line.text}`);
}

/** Old files are applied while agents write. */
function drawApplications(dice: Dice, site: Configured): readonly string[] {
  const lineOf = (name: string): string =>
    [name, ...STEPS[name]!.takes.map((argument) => drawArgument(dice, site, argument))].join(" ");
  const record = lineOf("agent-records");
  const mirror = site.resources.find((one) => one.meta?.["promotable"] === "true")?.id;
  const ofMirror = (text: string): readonly string[] => (mirror === undefined ? [] : [text]);
  return [
    record,
    ...ofMirror(`agent-bans ${mirror} ${drawArgument(dice, site, "node")}`),
    lineOf("apply"),
    record.replace(/\w+$/, "STREAMING"),
    ...ofMirror(`agent-lifts-ban ${mirror}`),
    lineOf("apply"),
  ];
}

function drawArgument(dice: Dice, { resources, nodes }: Configured, argument: Argument): string {
  if (typeof argument !== "string") return dice.oneOf(argument);
  switch (argument) {
    case "node":
      return dice.oneOf(nodeNames(nodes));
    case "top":
      return dice.oneOf(resources).id;
    case "resource":
      return dice.oneOf(flatten(resources)).id;
    case "primitive":
      return dice.oneOf(primitivesOf(resources)).id;
    case "two-tops": {
      const later = 1 + dice.below(resources.length - 1);
      return `${resources[dice.below(later)]!.id} ${resources[later]!.id}`;
    }
  }
}
