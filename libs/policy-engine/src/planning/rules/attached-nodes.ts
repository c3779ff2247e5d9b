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
import { moveKey } from "../../node-state/attachment-report.ts";
import {
  type AddressedService,
  addressedServices,
} from "../../resource-state/addressed-services.ts";
import { Attachments, detachmentText } from "../../resource-state/attachment.ts";
import type { FloatingAddress } from "../../resource-state/floating-addresses.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import type { Draft, Trial, Trials } from "./rule.ts";

interface Situation {
  readonly draft: Draft;
  readonly attachments: Attachments;
  readonly online: readonly NodeName[];
  readonly service: AddressedService;
  /** The node on which a part of the service runs, or null. */
  readonly present: NodeName | null;
  /** True if it has a healthy address or a primary there. */
  readonly isServing: boolean;
  /** The node that the scheduler has chosen. */
  readonly planned: NodeName;
  readonly allowsReturn: boolean;
}

const NO_TRIALS: Trials = { wanted: [], guards: [] };

export function trialsOfAttachment(
  draft: Draft,
  { allowsReturn }: Pick<Situation, "allowsReturn">,
): Trials {
  const { cib, decision } = draft;
  const services = addressedServices(cib);
  if (services.length === 0 || !decision.state.haveQuorum) return NO_TRIALS;
  const online = decision.state.nodes.flatMap((one) =>
    one.online && !one.unclean ? one.name : [],
  );
  const attachments = new Attachments(cib, online);
  const hasLeft = attachments.reports.values().some(({ left }) => left.length > 0);
  if (attachments.isWhole && !hasLeft) return NO_TRIALS;
  const placements = placementsOf(decision);
  const running = runningNodes(draft, online);
  const failed = new Set(decision.state.resources.flatMap((one) => (one.failed ? one.id : [])));
  const situations = services.flatMap((service): readonly Situation[] => {
    const planned = plannedNode(service, placements);
    if (planned === null) return [];
    const essentials = [...service.primaries, ...service.addresses.map(({ id }) => id)];
    const serving = essentials.flatMap((id) => (failed.has(id) ? [] : (running.get(id) ?? [])));
    const [present = null] = [
      ...serving,
      ...service.singles.flatMap((id) => running.get(id) ?? []),
    ];
    const place = { present, isServing: serving.length > 0, planned };
    return [{ draft, attachments, online, service, allowsReturn, ...place }];
  });
  return {
    wanted: situations.map(alternativesOf),
    guards: situations.flatMap((at) => bansFrom(avoidedNodes(at.planned, at), at)),
  };
}

function alternativesOf(at: Situation): readonly Trial[] {
  const { present, planned, isServing } = at;
  if (isServing && planned === present) return leaving(at);
  const stay = staying(at);
  // A service that is kept from the scheduler's choice must still leave a detached node
  const leave = isServing && stay.length > 0 ? leaving({ ...at, planned: present! }) : [];
  return [...leave, ...stay, ...steering(at)];
}

/** Moves a running service, once another node has been better for the grace period. */
function leaving(at: Situation): readonly Trial[] {
  const { online, planned, service, attachments } = at;
  const isCurrent = (node: NodeName): boolean =>
    service.primaries.every((clone) => attachments.reports.get(node)!.current.includes(clone));
  return towards(
    online.filter((node) => hasOutlasted(node, planned, at) && isCurrent(node)),
    at,
  );
}

/** Chooses a better node for a service that starts or moves anyway. */
function steering(at: Situation): readonly Trial[] {
  const better = at.online.filter((node) => advantages(node, at.planned, at).length > 0);
  return towards(better, at);
}

/** Keeps a running service from moving to a worse node, or back to one that it had to leave. */
function staying(at: Situation): readonly Trial[] {
  const { present, planned } = at;
  const avoided = present === null ? new Map<NodeName, string>() : avoidedNodes(present, at);
  return avoided.has(planned) ? [trialWithout(avoided, at)] : [];
}

/** Returns the nodes to which the service should not move from `from`, with the reasons. */
function avoidedNodes(from: NodeName, at: Situation): ReadonlyMap<NodeName, string> {
  const avoided = new Map<NodeName, string>();
  for (const node of at.online.filter((one) => one !== from && one !== at.present)) {
    const isWorse = advantages(from, node, at).length > 0;
    const isBetter =
      at.isServing && from === at.present
        ? hasOutlasted(node, from, at)
        : advantages(node, from, at).length > 0;
    const reason = isWorse ? reasonAgainst(node, from, at) : reasonAgainstReturn(node, at);
    if (reason !== null && !isBetter) avoided.set(node, reason);
  }
  return avoided;
}

function reasonAgainstReturn(node: NodeName, at: Situation): string | null {
  const { draft, attachments, service, allowsReturn } = at;
  const { left, oldMoves } = attachments.reports.get(node)!;
  if (allowsReturn || !service.addresses.some(({ id }) => left.includes(id))) return null;
  const moves = movesInForce(draft.cib.root)
    .filter((move) => move.kind === "prefer" && move.node === node)
    .filter(({ resource }) => membersOf(service).includes(topOf(draft.resources, resource)));
  if (moves.some((move) => !oldMoves.includes(moveKey(move)))) return null;
  const name = moves[0]?.resource ?? membersOf(service)[0]!;
  const clear = moves.length === 0 ? "" : `\`quorate resource clear ${name}\`, then `;
  return (
    `${name} has left ${node} for a network fault, and returns only by ` +
    `${clear}\`quorate resource move ${name} ${node}\``
  );
}

/** Returns the addresses for which `node` beats `other`, or none if it is worse for any. */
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

/** Tries first those of the better nodes that no other one beats. */
function towards(better: readonly NodeName[], at: Situation): readonly Trial[] {
  const best = better.filter((node) => !better.some((one) => advantages(one, node, at).length > 0));
  const choices = best.length === better.length ? [better] : [best, better];
  return choices
    .filter(({ length }) => length > 0)
    .map((nodes) => {
      const others = at.online.filter((node) => !nodes.includes(node));
      const reasons = others.map((node) => [node, reasonAgainst(node, nodes[0]!, at)] as const);
      return trialWithout(new Map(reasons), at);
    });
}

function trialWithout(avoided: ReadonlyMap<NodeName, string>, at: Situation): Trial {
  const { service } = at;
  return {
    amendments: bansFrom(avoided, at),
    resources: membersOf(service),
    isMet(decision, placements) {
      const target = plannedNode(service, placements);
      return (
        target !== null &&
        !avoided.has(target) &&
        service.primaries.every((clone) => mayPromote(clone, target, decision, at))
      );
    },
  };
}

function bansFrom(avoided: ReadonlyMap<NodeName, string>, { service }: Situation): Amendment[] {
  return [...avoided].flatMap(([node, reason]) => [
    ...service.singles.map((resource): Amendment => ({ kind: "ban", resource, node, reason })),
    ...service.primaries.map((resource): Amendment => ({
      kind: "ban-promotion",
      resource,
      node,
      reason,
    })),
  ]);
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
  const isCurrent = attachments.reports.get(target)!.current.includes(clone);
  if (primaries.includes(at.planned) && !isCurrent) return false;
  const yielding = [...primaries, ...(isCurrent ? demoted : [])];
  const scores = trial.assignments.flatMap(({ resource, to, promotion }) => {
    const term = promotion?.terms.find(({ source }) => source === "promotion");
    const counts = to !== null && !yielding.includes(to) && isOwn(configuredId(resource));
    return counts && term !== undefined ? { node: to, score: term.score } : [];
  });
  const own = scores.find(({ node }) => node === target)?.score ?? -1;
  return own >= 0 && scores.every(({ score }) => score <= own);
}

/** Returns the node of the service's primary, or else of its address or its other members. */
function plannedNode(service: AddressedService, placements: Placements): NodeName | null {
  const [node = null] = [
    ...service.primaries.flatMap((top) => placements.get(top)?.promotedOn ?? []),
    ...service.addresses.flatMap(({ id, top }) => placements.get(top)?.primitives.get(id) ?? []),
    ...service.singles.flatMap((top) =>
      placements.has(top) ? [...nodesOf(placements.get(top)!)] : [],
    ),
  ];
  return node;
}

/** Maps each primitive and its top-level resource to a node on which it runs, or is promoted. */
function runningNodes(
  { decision, resources }: Draft,
  online: readonly NodeName[],
): ReadonlyMap<ResourceId, NodeName> {
  const clones = new Set(decision.state.tree.flatMap((one) => (one.promotable ? one.id : [])));
  const nodes = new Map<ResourceId, NodeName>();
  for (const { id, role, runningOn } of decision.state.resources) {
    const top = topOf(resources, id);
    const node = runningOn.find((one) => online.includes(one));
    if (node !== undefined && (role === "Promoted" || !clones.has(top)))
      nodes.set(id, node).set(top, node);
  }
  return nodes;
}

function membersOf({ primaries, singles }: AddressedService): readonly ResourceId[] {
  return [...primaries, ...singles];
}
