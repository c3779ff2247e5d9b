/**
 * Judges the outcome first, and the cause second: a service that is wanted and does not serve is
 * critical, and one with less redundancy than configured gets a warning.
 */
import type { NodeName, WallMs } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { type Decision, type FailCount, workingStateOf } from "@quorate/scheduler";
import type { Shortfall } from "../services/shortfall.ts";
import { ACCEPTED_DOCUMENT, parseAcceptances } from "../acceptance.ts";
import type { Finding } from "../condition.ts";
import { entryOf, finding } from "../finding.ts";
import { judgeServices } from "../services/judge-services.ts";
import { strandedResources } from "../services/stranded-resources.ts";

const NAMED_MAX = 20;

export interface FailCountFacts {
  readonly failCounts: readonly Pick<FailCount, "node" | "resource" | "count">[];
}

/** `paused` is a silent node whose announced pause or drill holds actions back. */
export function shortfallFinding(shortfall: Shortfall, paused: NodeName | null = null): Finding {
  const { name, resource, node, id, cause, peer = "", extraMs, awaits } = shortfall;
  if (awaits?.isPlanned === true && paused !== null)
    return finding("resource-stopped/paused", { resource, id, peer: paused });
  const found = finding(name, { resource: resource!, node: node!, id, cause, peer });
  if (extraMs === undefined) return found;
  return { ...found, delayMs: extraMs + (entryOf(found).delayMs ?? 0) };
}

/** Returns the findings that remain once a decision has been carried out. */
export function decisionFindings(decision: Decision): Finding[] {
  return lastingFindings(judgeServices(decision));
}

/** Returns only the findings about resources that stopped nodes have left running. */
export function strandedFindings(decision: Decision): Finding[] {
  const shortfalls = [...strandedResources(workingStateOf(decision)).values()].flat();
  return shortfalls.map((one) => shortfallFinding(one));
}

export function lastingFindings(shortfalls: readonly Shortfall[]): Finding[] {
  const lasting = shortfalls.filter(({ awaits }) => awaits?.isPlanned !== true);
  return rootCauses(lasting).map((one) => shortfallFinding(one));
}

/** Returns a decision in the form that `quorate simulate` prints.  */
export function withFindings<One extends Decision>(given: One): Omit<One, "working"> {
  const { working: _, ...decision } = given;
  const findings = decisionFindings(given).map(({ delayMs: graceMs, ...one }) => ({
    ...one,
    graceMs,
  }));
  return { ...decision, findings };
}

/** Drops each outage that follows from another one in the list. Outages in a cycle all remain. */
export function rootCauses(shortfalls: readonly Shortfall[]): readonly Shortfall[] {
  const outages = shortfalls.filter(({ needs }) => needs !== undefined);
  const down = new Set(outages.map(({ resource }) => resource));
  const roots = new Set(outages.filter(({ needs = [] }) => !needs.some((id) => down.has(id))));
  const explained = new Set(roots);
  const dependents = outages.filter((one) => !roots.has(one));
  // The loop also visits the outages that it adds
  for (const { resource } of explained)
    for (const one of dependents) if (one.needs!.includes(resource!)) explained.add(one);
  return shortfalls.filter((one) => roots.has(one) || !explained.has(one));
}

/** A site may have thousands, so most are only counted. An accepted one takes no other's place. */
export function unmonitoredFindings(
  services: readonly string[],
  replica: Pick<Replica, "documents">,
  wallMs: WallMs,
): readonly Finding[] {
  if (services.length === 0) return [];
  const accepted = new Set(
    parseAcceptances(replica.documents.get(ACCEPTED_DOCUMENT)?.text, wallMs)
      .filter(({ kind }) => kind === "unmonitored")
      .map(({ subject }) => subject),
  );
  const unnamed = new Set(services.filter((id) => !accepted.has(id)).slice(NAMED_MAX));
  const named = services.filter((id) => !unnamed.has(id));
  return [
    ...named.map((resource) => finding("unmonitored", { resource })),
    ...(unnamed.size === 0 ? [] : [finding("unmonitored/more", { count: String(unnamed.size) })]),
  ];
}

export function failCountFindings({ failCounts }: FailCountFacts): readonly Finding[] {
  return failCounts
    .filter(({ count }) => count > 0)
    .map(({ node, resource }) => finding("fail-count", { node, resource }));
}
