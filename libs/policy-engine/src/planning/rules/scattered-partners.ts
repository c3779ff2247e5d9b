/**
 * An instance of an interleaved clone needs all its partners on its own node, but an order does not
 * bring them together. A partner that starts anyway is steered to the others. One that runs is left
 * where it is, and the clone then stays stopped for a reason that names the constraints.
 */
import {
  type DependencySide,
  INFINITY_SCORE,
  type XmlElement,
  colocationsOf,
  dependenciesOf,
  ordersOf,
  primitivesNamed,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { configuredId } from "@quorate/replica";
import {
  type Placements,
  type Resource,
  isAvailable,
  leavesOf,
  mayChange,
  nodesOf,
  placementsOf,
  workingStateOf,
} from "@quorate/scheduler";
import { gainsIn } from "../../io/action-to-operation.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import type { Draft, Restriction } from "./rule.ts";

interface Partner {
  /** A top-level resource. */
  readonly id: ResourceId;
  readonly constraint: string;
  /** The nodes on which it will have the role that the clone needs. */
  readonly hosts: readonly NodeName[];
  /** Only the agent's scores may choose a primary, so a promotion is never steered. */
  readonly isSteerable: boolean;
}

const BANNING_SOURCES: ReadonlySet<string> = new Set(["location", "failcount"]);

export function gatherPartners(draft: Draft): readonly Restriction[] {
  const { decision } = draft;
  const clones = workingStateOf(decision).resources.filter(
    (top) => top.clone?.interleave === true && leavesOf(top).every(isWanted),
  );
  if (clones.length === 0) return [];
  const placements = placementsOf(decision, []);
  return clones
    .filter(({ id }) => placements.get(id)?.primitives.size === 0)
    .flatMap((clone) => {
      const partners = partnersOf(clone, placements, draft);
      return areScattered(partners) ? restrictionsFor(clone, partners, draft) : [];
    });
}

function isWanted(leaf: Resource): boolean {
  return mayChange(leaf) && leaf.targetRole !== "Stopped";
}

function partnersOf(clone: Resource, placements: Placements, draft: Draft): readonly Partner[] {
  const { configuration, resources, decision } = draft;
  const starting = new Set(
    gainsIn(decision.graph)
      .filter(({ role }) => role === "started")
      .map(({ resource }) => topOf(resources, configuredId(resource))),
  );
  const topsOf = ({ names }: DependencySide): readonly XmlElement[] => [
    ...new Set(primitivesNamed(configuration, names).map(({ top }) => top)),
  ];
  const isOwn = (side: DependencySide): boolean =>
    side.role === "started" && topsOf(side).some((top) => idOf(top) === clone.id);
  const partnerOf = (top: XmlElement, { role }: DependencySide, by: XmlElement): Partner => {
    const [id, placement] = [idOf(top), placements.get(idOf(top))!];
    const hosts = role === "promoted" ? placement.promotedOn : [...nodesOf(placement)];
    return { id, constraint: idOf(by), hosts, isSteerable: role === "started" && starting.has(id) };
  };
  const ordered = dependenciesOf(ordersOf(configuration))
    .filter(({ users, ordersStarts, order }) => ordersStarts && !order.isAnyOf && isOwn(users))
    .flatMap(({ providers, order }) =>
      topsOf(providers)
        .filter(({ name }) => name === "clone")
        .map((top) => partnerOf(top, providers, order.constraint)),
    );
  const colocated = colocationsOf(configuration)
    .filter(({ score, dependents }) => score >= INFINITY_SCORE && isOwn(dependents))
    .filter(({ constraint }) => constraint.attributes["node-attribute"] === undefined)
    .flatMap(({ primaries, constraint }) =>
      topsOf(primaries).map((top) => partnerOf(top, primaries, constraint)),
    );
  return ordered.length === 0 ? [] : [...ordered, ...colocated].filter(({ id }) => id !== clone.id);
}

/** True if all partners will run, but share no node. */
function areScattered(partners: readonly Partner[]): boolean {
  const isShared = (node: NodeName): boolean => partners.every(({ hosts }) => hosts.includes(node));
  return (
    partners.every(({ hosts }) => hosts.length > 0) && partners[0]?.hosts.some(isShared) === false
  );
}

function restrictionsFor(
  clone: Resource,
  partners: readonly Partner[],
  draft: Draft,
): readonly Restriction[] {
  const reason = `${clone.id} needs its partners on one node`;
  const isTried = draft.restrictions.some((one) => [one.reason, one.supersedes].includes(reason));
  const node = isTried ? undefined : meetingNode(clone, partners, draft);
  if (node !== undefined)
    return partners
      .filter(({ hosts }) => !hosts.includes(node))
      .map(({ id }) => ({ kind: "prefer", resource: id, node, reason, isProvisional: true }));
  const names = partners.map(({ id, constraint }) => `${id} (constraint ${constraint})`);
  return draft.decision.state.nodes.map(({ name }) => ({
    kind: "ban",
    resource: clone.id,
    node: name,
    reason: `its partners share no node: ${names.join(", ")}. Colocate them`,
    isProvisional: true,
    supersedes: reason,
  }));
}

/** Every later decision must choose the same node, so the present places count most. */
function meetingNode(
  clone: Resource,
  partners: readonly Partner[],
  { decision }: Draft,
): NodeName | undefined {
  const { nodes, resources } = workingStateOf(decision);
  const all = [clone, ...resources.filter((top) => partners.some(({ id }) => id === top.id))];
  const isBanned = (top: Resource, index: number): boolean =>
    leavesOf(top).every(({ terms }) =>
      terms.some(
        ({ node, term }) =>
          node === index && term.score <= -INFINITY_SCORE && BANNING_SOURCES.has(term.source),
      ),
    );
  const ranked = nodes
    .filter((node) => isAvailable(node) && !all.some((top) => isBanned(top, node.index)))
    .filter(({ name }) => partners.every((one) => one.isSteerable || one.hosts.includes(name)))
    .map((node) => ({
      name: node.name,
      running: all.filter((top) => leavesOf(top).some((one) => one.runningOn.includes(node)))
        .length,
      planned: partners.filter(({ hosts }) => hosts.includes(node.name)).length,
    }));
  return ranked.toSorted((a, b) => b.running - a.running || b.planned - a.planned)[0]?.name;
}

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}
