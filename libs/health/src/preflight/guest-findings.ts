/** Judges the hosts of virtual machines. See docs/recipes/virtual-machines.md. Pure. */
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import { listed, nodesText } from "./lists.ts";
import type { Fact, NodeFacts } from "./node-facts.ts";
import type { AgentNeed } from "./resource-needs.ts";

type Host = Pick<NodeFacts, "node" | "guests">;
type HostedGuest = Fact<"guests"> & { readonly node: string };

export const DEBIAN_GUEST_AGENT = "ocf:heartbeat:VirtualDomain";

export function isGuest({ name }: Pick<AgentNeed, "name">): boolean {
  return name === DEBIAN_GUEST_AGENT || name === "ocf:quorate:VirtualDomain";
}

/** True for a fault with which the cluster is not ready, although every start would succeed. */
export function failsReadiness({ kind }: Finding): boolean {
  return kind === "guest-migration" || kind === "guest-mismatch" || kind === "guest-state";
}

export function guestFindings(
  needs: readonly AgentNeed[],
  hosts: readonly Host[],
): readonly Finding[] {
  const all = hosts.flatMap(({ node, guests }) => guests.map((one) => ({ ...one, node })));
  const byResource = Map.groupBy(all, ({ resource }) => resource);
  const found = needs.flatMap(({ resource, name, hasRules }) => {
    const same = byResource.get(resource) ?? [];
    return [
      ...(hasRules === true ? [] : mismatchFindings(resource, same)),
      ...processorFindings(resource, same),
      ...stateFindings(resource, same),
      ...(name === DEBIAN_GUEST_AGENT ? secondCopyFindings(resource, same) : []),
    ];
  });
  const unguarded = needs.some(({ name }) => name === DEBIAN_GUEST_AGENT)
    ? (["guest-unguarded", "guest-needs-libvirt", "guest-pause-unseen"] as const)
    : [];
  return [...pathFindings(all, hosts), ...found, ...unguarded.map((kind) => finding(kind, {}))];
}

/** Returns one finding for each target. A node that has not reported is down, or a witness. */
function pathFindings(all: readonly HostedGuest[], hosts: readonly Host[]): readonly Finding[] {
  const paths = all
    .flatMap(({ node, unreachable }) => unreachable.map((one) => ({ ...one, source: node })))
    .filter(({ target }) => hosts.some(({ node }) => node === target));
  return [...Map.groupBy(paths, ({ target }) => target)].map(([node, same]) => {
    const sources = listed([...new Set(same.map(({ source }) => source))]);
    return finding("guest-migration", { node, sources, cause: same[0]!.cause });
  });
}

function* mismatchFindings(resource: string, same: readonly HostedGuest[]): Iterable<Finding> {
  const read = same.filter(({ parts }) => parts.length > 0);
  const byName = Map.groupBy(
    read.flatMap(({ parts }) => parts),
    ({ name }) => name,
  );
  const differing = [...byName]
    .filter(([, parts]) => parts.some(({ digest }) => digest !== parts[0]!.digest))
    .map(([name]) => name);
  if (differing.length === 0) return;
  const sides = sidesOf(read, ({ parts }) => JSON.stringify(parts));
  yield finding("guest-mismatch", { resource, parts: listed(differing), ...sides });
}

function* processorFindings(resource: string, same: readonly HostedGuest[]): Iterable<Finding> {
  const known = same.filter(({ processor }) => processor !== null);
  const sides = sidesOf(known, ({ processor }) => processor!);
  if (sides.nodes !== "") yield finding("guest-cpu", { resource, ...sides });
}

function* stateFindings(resource: string, same: readonly HostedGuest[]): Iterable<Finding> {
  const lacking = same.filter(({ lacks }) => lacks.length > 0);
  const cause = lacking[0]?.lacks.join("; ");
  if (cause) yield finding("guest-state", { resource, cause, nodes: nodesText(lacking) });
}

/** `others` names the largest group of hosts that agree, and `nodes` the rest. */
function sidesOf(
  guests: readonly HostedGuest[],
  keyOf: (guest: HostedGuest) => string,
): { readonly nodes: string; readonly others: string } {
  const groups = [...Map.groupBy(guests, keyOf).values()].toSorted((a, b) => b.length - a.length);
  return { nodes: nodesText(groups.slice(1).flat()), others: nodesText(groups[0] ?? []) };
}

function* secondCopyFindings(resource: string, same: readonly HostedGuest[]): Iterable<Finding> {
  const booting = same.filter(({ autostart }) => autostart !== null);
  const guest = booting[0]?.autostart;
  if (guest) yield finding("guest-autostart", { resource, guest, nodes: nodesText(booting) });
  const lacking = same.filter(({ fileError }) => fileError !== null);
  const cause = lacking[0]?.fileError;
  if (cause) yield finding("guest-file", { resource, cause, nodes: nodesText(lacking) });
}
