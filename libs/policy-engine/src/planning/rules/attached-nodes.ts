/**
 * A service runs where its clients can reach it. These are trials: a service that has no better
 * node stays as the scheduler has placed it. Source: docs/adr/0053-attachment.md.
 */
import { movesInForce } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { configuredId } from "@quorate/replica";
import {
  type Amendment,
  type Decision,
  type Placements,
  nodesOf,
  placementsOf,
} from "@quorate/scheduler";
import {
  type AddressedService,
  addressedServices,
} from "../../resource-state/addressed-services.ts";
import { Attachments, detachmentText } from "../../resource-state/attachment.ts";
import {
  type FloatingAddress,
  floatingAddresses,
} from "../../resource-state/floating-addresses.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import type { Draft, Trial } from "./rule.ts";

interface Situation {
  readonly draft: Draft;
  readonly attachments: Attachments;
  readonly online: readonly NodeName[];
  readonly service: AddressedService;
  /** The node on which a part of the service runs, or null. */
  readonly present: NodeName | null;
  /** The node that the scheduler has chosen. */
  readonly planned: NodeName;
}

/** Returns, for each service that needs any, its alternatives in the order of preference. */
export function trialsOfAttachment(
  draft: Draft,
  { allowsReturn }: { readonly allowsReturn: boolean },
): readonly (readonly Trial[])[] {
  const { cib, decision } = draft;
  if (floatingAddresses(cib).length === 0 || !decision.state.haveQuorum) return [];
  const online = decision.state.nodes.flatMap((one) =>
    one.online && !one.unclean ? one.name : [],
  );
  const attachments = new Attachments(cib, online);
  const hasLeft = attachments.reports.values().some(({ left }) => left.length > 0);
  if (attachments.isWhole && !hasLeft) return [];
  const placements = placementsOf(decision);
  const serving = servingNodes(draft, online);
  return addressedServices(cib).flatMap((service) => {
    const planned = plannedNode(service, placements);
    if (planned === null) return [];
    const present = membersOf(service).flatMap((top) => serving.get(top) ?? [])[0] ?? null;
    const at = { draft, attachments, online, service, present, planned };
    return [planned === present ? leaving(at) : [...staying(at, allowsReturn), ...steering(at)]];
  });
}

/** Moves a running service, once another node has been better for the grace period. */
function leaving(at: Situation): readonly Trial[] {
  const better = at.online.filter((node) => hasOutlasted(node, at.planned, at));
  return better.length === 0 ? [] : [onlyOn(better, at)];
}

/** Chooses a better node for a service that starts or moves anyway. */
function steering(at: Situation): readonly Trial[] {
  const better = at.online.filter((node) => advantages(node, at.planned, at).length > 0);
  return better.length === 0 ? [] : [onlyOn(better, at)];
}

/** Keeps a running service from moving to a worse node, or back to one that it had to leave. */
function staying(at: Situation, allowsReturn: boolean): readonly Trial[] {
  const { present, planned, service } = at;
  if (present === null || hasOutlasted(planned, present, at)) return [];
  const isWorse = advantages(present, planned, at).length > 0;
  if (!isWorse && (allowsReturn || !wouldReturn(at))) return [];
  const trial = onlyOn([present], at);
  if (isWorse) return [trial];
  const name = service.addresses[0]!.top;
  const reason =
    `${name} does not return to ${planned} by itself after a network fault there: ` +
    `\`quorate resource move ${name} ${planned}\``;
  return [{ ...trial, amendments: trial.amendments.map((one) => ({ ...one, reason })) }];
}

function wouldReturn({ draft, attachments, service, planned }: Situation): boolean {
  const { left, oldMoves } = attachments.reports.get(planned)!;
  if (!service.addresses.some(({ id }) => left.includes(id))) return false;
  return !movesInForce(draft.cib.root).some(
    ({ id, kind, node, resource }) =>
      kind === "prefer" &&
      node === planned &&
      !oldMoves.includes(id) &&
      membersOf(service).includes(topOf(draft.resources, resource)),
  );
}

/** Returns the addresses for which `node` is better than `other`, or none if it is worse for any. */
function advantages(node: NodeName, other: NodeName, at: Situation): readonly FloatingAddress[] {
  const found: FloatingAddress[] = [];
  for (const address of at.service.addresses) {
    const others = at.attachments.rankOf(address, other);
    if (others === null) continue;
    // A node whose attachment is unknown is no better than a detached one
    const own = at.attachments.rankOf(address, node) ?? 0;
    if (own < others) return [];
    if (own > others) found.push(address);
  }
  return found;
}

function hasOutlasted(node: NodeName, other: NodeName, at: Situation): boolean {
  return advantages(node, other, at).some((address) =>
    at.attachments.segmentOf(address)!.reports.get(node)?.betterThan.includes(other),
  );
}

function onlyOn(nodes: readonly NodeName[], at: Situation): Trial {
  const { service, online } = at;
  const amendments = online
    .filter((node) => !nodes.includes(node))
    .flatMap((node): readonly Amendment[] => {
      const ban = { node, reason: reasonAgainst(node, nodes[0]!, at) };
      return [
        ...service.singles.map((resource) => ({ ...ban, kind: "ban" as const, resource })),
        ...service.primaries.map((resource) => ({
          ...ban,
          kind: "ban-promotion" as const,
          resource,
        })),
      ];
    });
  return {
    amendments,
    resources: membersOf(service),
    isMet(decision, placements) {
      const target = plannedNode(service, placements);
      return (
        target !== null &&
        nodes.includes(target) &&
        service.primaries.every((clone) => mayPromote(clone, target, decision, at))
      );
    },
  };
}

function reasonAgainst(node: NodeName, better: NodeName, at: Situation): string {
  const [address] = advantages(better, node, at);
  if (address === undefined) return `${node} is not known to reach the clients better`;
  return `${node} ${detachmentText(at.attachments.segmentOf(address)!, node)}`;
}

/**
 * The agent's scores decide among the replicas. The role is taken from a primary, or from one that
 * this move has demoted, only after a check has found the target's copy current.
 */
function mayPromote(clone: ResourceId, target: NodeName, trial: Decision, at: Situation): boolean {
  const { draft, attachments, online } = at;
  const isOwn = (id: ResourceId): boolean => topOf(draft.resources, id) === clone;
  const primaries = draft.decision.state.resources
    .filter(({ id, role, failed }) => role === "Promoted" && !failed && isOwn(id))
    .flatMap(({ runningOn }) => runningOn)
    .filter((node) => online.includes(node));
  if (primaries.includes(target)) return true;
  const demoted = draft.facts.lastPrimaries
    .filter(({ resource, node }) => isOwn(resource) && online.includes(node))
    .flatMap(({ node }) => (hasOutlasted(target, node, at) ? node : []));
  const { behind } = attachments.reports.get(target)!;
  const isCurrent = behind !== null && !behind.includes(clone);
  const leaves = primaries.includes(at.planned);
  if (leaves && !isCurrent) return false;
  const yielding = [...primaries, ...(isCurrent ? demoted : [])];
  const scores = trial.assignments.flatMap(({ resource, to, promotion }) => {
    const term = promotion?.terms.find(({ source }) => source === "promotion");
    const counts = to !== null && !yielding.includes(to) && isOwn(configuredId(resource));
    return counts && term !== undefined ? { node: to, score: term.score } : [];
  });
  const own = scores.find(({ node }) => node === target)?.score ?? -1;
  return own >= 0 && scores.every(({ score }) => score <= own);
}

/** Returns the node of the service's addresses, or of its primary while they wait for that. */
function plannedNode(service: AddressedService, placements: Placements): NodeName | null {
  const nodes = [
    ...service.primaries.flatMap((top) => placements.get(top)?.promotedOn ?? []),
    ...service.singles.flatMap((top) =>
      placements.has(top) ? [...nodesOf(placements.get(top)!)] : [],
    ),
  ];
  return new Set(nodes).size === 1 ? nodes[0]! : null;
}

/** Maps each top-level resource to the node on which it runs, or on which it is promoted. */
function servingNodes(
  { decision, resources }: Draft,
  online: readonly NodeName[],
): ReadonlyMap<ResourceId, NodeName> {
  const clones = new Set(decision.state.tree.flatMap((one) => (one.promotable ? one.id : [])));
  return new Map(
    decision.state.resources.flatMap(({ id, role, runningOn }) => {
      const top = topOf(resources, id);
      const node = runningOn.find((one) => online.includes(one));
      return node === undefined || (clones.has(top) && role !== "Promoted") ? [] : [[top, node]];
    }),
  );
}

function membersOf({ primaries, singles }: AddressedService): readonly ResourceId[] {
  return [...primaries, ...singles];
}
