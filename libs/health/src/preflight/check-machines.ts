/** Checks that nodes respond, can be fenced, run the same version and have enough disk space. */
import { type PreflightInput, listed, reportedFacts } from "./preflight-input.ts";
import { PREFLIGHT_CHECKS, type PreflightRow } from "./report-row.ts";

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

export function checkResponses(input: PreflightInput): readonly PreflightRow[] {
  const silent = input.nodes.flatMap(({ node, facts, silence }): readonly PreflightRow[] => {
    if (facts !== null) return [];
    const text = `could not be checked: ${silence}`;
    const remedy =
      "start the node with the same version as the others, then run: quorate preflight";
    return [{ check: "answers", node, level: "error", text, remedy }];
  });
  const unclear = reportedFacts(input).flatMap(({ node, facts }) =>
    facts.problems.map(({ check: name, text }): PreflightRow => {
      const check = PREFLIGHT_CHECKS.find((one) => one === name) ?? "answers";
      return { check, node, level: "warning", text, remedy: "fix this, then check again" };
    }),
  );
  return [...silent, ...unclear];
}

export function checkFencing({ fencing = [] }: PreflightInput): readonly PreflightRow[] {
  return fencing
    .filter(({ isProven }) => !isProven)
    .map(({ node, device, detail }) => {
      const text =
        device === null ? detail : `${device} cannot be relied on to fence it: ${detail}`;
      const remedy =
        device === null
          ? "configure a fence device (class stonith) with this node in pcmk_host_list"
          : `see docs/fencing.md, then: quorate fence rehearse --device ${device}`;
      return { check: "fencing", node, level: "error", text, remedy };
    });
}

export function checkVersions(input: PreflightInput): readonly PreflightRow[] {
  const reported = reportedFacts(input);
  const [newest] = reported
    .filter(({ node }) => node !== input.newcomer)
    .toSorted((a, b) => b.facts.featureLevel - a.facts.featureLevel);
  if (newest === undefined) return [];
  const wanted = versionText(newest.facts);
  return reported
    .filter(({ facts }) => versionText(facts) !== wanted)
    .map(({ node, facts }) => {
      const text = `runs Quorate ${versionText(facts)}, but ${newest.node} runs ${wanted}`;
      const remedy = "install the same version on all nodes: quorate install";
      return { check: "versions", node, level: "warning", text, remedy };
    });
}

/**
 * Formats a node's version with its feature level. Two development builds can have the same version
 * number but different feature levels.
 */
function versionText(facts: { readonly version: string; readonly featureLevel: number }): string {
  return `${facts.version || "of unknown version"} (feature level ${facts.featureLevel})`;
}

export function checkSpace(input: PreflightInput): readonly PreflightRow[] {
  return reportedFacts(input).flatMap(({ node, facts: { space } }): readonly PreflightRow[] => {
    const { path, freeBytes } = space;
    if (freeBytes === null || freeBytes >= LOW_BYTES) return [];
    const level = freeBytes < FULL_BYTES ? "error" : "warning";
    const text = `the disk with ${path} has only ${sizeText(freeBytes)} left`;
    return [{ check: "space", node, level, text, remedy: "free up disk space" }];
  });
}

export function spaceText(input: PreflightInput): string {
  const reported = reportedFacts(input);
  const free = reported.flatMap(({ facts }) => facts.space.freeBytes ?? []);
  const [youngest] = reported.toSorted((a, b) => a.facts.upMs - b.facts.upMs);
  if (free.length === 0 || youngest === undefined) return "unknown";
  const least = `${sizeText(Math.min(...free))} free or more`;
  return `${least}; last boot: ${youngest.node}, ${ageText(youngest.facts.upMs)} ago`;
}

export function versionsText(input: PreflightInput): string {
  const reported = reportedFacts(input);
  const [first] = reported;
  return first === undefined
    ? "unknown"
    : `Quorate ${versionText(first.facts)} on ${listed(reported.map(({ node }) => node))}`;
}

function sizeText(bytes: number): string {
  if (bytes < GIB) return `${Math.floor(bytes / 1_048_576)} MiB`;
  return `${Math.floor((bytes * 10) / GIB) / 10} GiB`;
}

function ageText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 120) return `${minutes} min`;
  return minutes < 2_880 ? `${Math.floor(minutes / 60)} h` : `${Math.floor(minutes / 1_440)} days`;
}
