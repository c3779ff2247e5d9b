/** Checks that nodes respond, run the same version and have enough disk space. */
import { type Fault, error, warning } from "./fault.ts";
import { nodesText } from "./lists.ts";
import type { NodeFacts } from "./node-facts.ts";
import type { Site } from "./preflight-input.ts";

const GIB = 1_073_741_824;
/**
 * Warn if less disk space than this is free. The log, the history and an upgrade need a few hundred
 * MiB.
 */
const LOW_BYTES = GIB / 2;
/**
 * Report an error if less disk space than this is free. Below this limit, the services start to use
 * their reserved disk space.
 */
const FULL_BYTES = GIB / 8;

export function* checkResponses({ nodes }: Site): Iterable<Fault> {
  const remedy = "start the node with the same version as the others, then run: quorate preflight";
  for (const { node, facts, silence } of nodes)
    if (facts === null) yield error(node, `could not be checked: ${silence}`, remedy);
}

export function* checkVersions({ reported, newcomer }: Site): Iterable<Fault> {
  const members = reported.filter(({ node }) => node !== newcomer);
  const [newest] = members.toSorted((a, b) => b.featureLevel - a.featureLevel);
  if (newest === undefined) return;
  const wanted = versionText(newest);
  for (const facts of reported.filter((one) => versionText(one) !== wanted)) {
    const text = `runs Quorate ${versionText(facts)}, but ${newest.node} runs ${wanted}`;
    yield warning(facts.node, text, "install the same version on all nodes: quorate install");
  }
}

export function versionsText({ reported }: Site): string {
  return `Quorate ${versionText(reported[0]!)} on ${nodesText(reported)}`;
}

/**
 * Formats a node's version with its feature level. Two development builds can have the same version
 * number but different feature levels.
 */
function versionText(facts: NodeFacts): string {
  return `${facts.version || "of unknown version"} (feature level ${facts.featureLevel})`;
}

export function* checkSpace({ reported }: Site): Iterable<Fault> {
  for (const { node, space } of reported) {
    if (space.freeBytes === null || space.freeBytes >= LOW_BYTES) continue;
    const text = `the disk with ${space.path} has only ${sizeText(space.freeBytes)} left`;
    yield (space.freeBytes < FULL_BYTES ? error : warning)(node, text, "free up disk space");
  }
}

export function spaceText({ reported }: Site): string {
  const free = reported.flatMap(({ space }) => space.freeBytes ?? []);
  const [youngest] = reported.toSorted((a, b) => a.upMs - b.upMs);
  if (free.length === 0 || youngest === undefined) return "unknown";
  const least = `${sizeText(Math.min(...free))} free or more`;
  return `${least}; last boot: ${youngest.node}, ${elapsedText(youngest.upMs)} ago`;
}

function sizeText(bytes: number): string {
  if (bytes < GIB) return `${Math.floor(bytes / 1_048_576)} MiB`;
  return `${Math.floor((bytes * 10) / GIB) / 10} GiB`;
}

export function elapsedText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 120) return `${minutes} min`;
  return minutes < 2_880 ? `${Math.floor(minutes / 60)} h` : `${Math.floor(minutes / 1_440)} days`;
}
