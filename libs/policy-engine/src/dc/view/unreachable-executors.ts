/**
 * A node that the others hear, and whose executor does not answer this DC: most likely the path
 * between the two is broken. Before it is taken for lost another node leads, once for each silence.
 * That it was tried stands in the log: when the next DC cannot command the node either, it is lost.
 */
import type { NodeName, WallMs } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Command, REACHED, UNREACHED, ownAlarm } from "@quorate/replica";

type Alarm = Extract<Command, { readonly kind: "alarm" }>;

export interface ReachNote {
  readonly dc: NodeName;
  readonly node: NodeName;
  /** Begins with the session of the policy-engine, so that it is the DC's own. */
  readonly requestId: string;
  readonly atMs: WallMs;
}

/**
 * The command that records it. An older program that applies it tells an event, and nothing else.
 */
export function unreachedNote({ dc, node, requestId, atMs }: ReachNote): Alarm {
  const message = `${dc} does not reach ${node}, which others hear: another node is to lead`;
  const head = { kind: "alarm", atMs, requestId, severity: "warning" } as const;
  return { ...head, ...ownAlarm(UNREACHED, { dc }), node, resource: null, message };
}

/** The silence is over. */
export function reachedNote({ dc, node, requestId, atMs }: ReachNote): Alarm {
  const message = `${dc} reaches ${node} again`;
  const head = { kind: "alarm", atMs, requestId, severity: "info" } as const;
  return { ...head, ...ownAlarm(REACHED, { dc }), node, resource: null, message };
}

/** Whether others would get through to it, as far as this node can know. */
export function mayBeReached(
  { majoritySuspects, state, progress, heardBy = [] }: PeerReport,
  { admitProgressMs }: { readonly admitProgressMs: number },
): boolean {
  if (majoritySuspects) return false;
  // Never heard here: the path may have been broken before the node was added
  if (state === "pending") return heardBy.length > 0;
  // What a node that is not heard said last of its executor is of before the silence
  if (state === "suspected") return true;
  const age = progress?.executorAgeMs ?? null;
  return state === "alive" && age !== null && age <= admitProgressMs;
}

/**
 * The services of a node are being restarted: its membership said so before it fell silent, or
 * beats again and has not heard of the executor yet.
 */
export function isStarting({ state, majoritySuspects, progress, links }: PeerReport): boolean {
  if (state !== "alive" || majoritySuspects) return false;
  const isAway = links.length > 0 && links.every(({ up }) => !up);
  return isAway || progress?.executorAgeMs === null;
}

/** Who could lead instead: nodes that are heard both ways, and hear the unreached one. */
export function successorsFor(
  report: MembershipReport,
  unreached: PeerReport,
  uncommandable: ReadonlyMap<NodeName, string>,
): readonly NodeName[] {
  // Version 0.1.0 of membership does not say who hears a node
  const { heardBy = [] } = unreached;
  return report.peers
    .filter(({ state, mutual }) => state === "alive" && mutual)
    .filter(({ progress }) => progress?.diskWaitMs === undefined)
    .map(({ node }) => node)
    .filter((node) => node !== unreached.node && !uncommandable.has(node))
    .filter((node) => !unreached.suspectedBy.includes(node))
    .filter((node) => heardBy.length === 0 || heardBy.includes(node));
}
