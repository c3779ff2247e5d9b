/**
 * Handles a node that its peers can reach but whose executor does not answer this DC. The network
 * path between the DC and the node is probably broken, so leadership is transferred once per outage
 * before the node is declared lost. The transfer is recorded in the log: if the next DC cannot
 * command the node either, the node is declared lost.
 */
import type { NodeName, WallMs } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Command, REACHED, UNREACHED, ownAlarm } from "@quorate/replica";
import { isStarting } from "../../liveness/peer-symptoms.ts";

type Alarm = Extract<Command, { readonly kind: "alarm" }>;

export interface ReachNote {
  readonly dc: NodeName;
  readonly node: NodeName;
  /**
   * The request id starts with this policy-engine's session id, so that the DC recognises the
   * request as its own.
   */
  readonly requestId: string;
  readonly atMs: WallMs;
}

/** Returns the log entry that records an unreachable node. */
export function unreachedNote({ dc, node, requestId, atMs }: ReachNote): Alarm {
  const message = `${dc} cannot reach ${node}, but other nodes can: transferring leadership`;
  const head = { kind: "alarm", atMs, requestId, severity: "warning" } as const;
  return { ...head, ...ownAlarm(UNREACHED, { dc }), node, resource: null, message };
}

/** Returns the entry that records that the node is reachable again. */
export function reachedNote({ dc, node, requestId, atMs }: ReachNote): Alarm {
  const message = `${dc} can reach ${node} again`;
  const head = { kind: "alarm", atMs, requestId, severity: "info" } as const;
  return { ...head, ...ownAlarm(REACHED, { dc }), node, resource: null, message };
}

/** True if another node could probably reach the peer's executor. */
export function mayBeReached(
  { majoritySuspects, state, progress, heardBy }: PeerReport,
  { admitProgressMs }: { readonly admitProgressMs: number },
): boolean {
  if (majoritySuspects) return false;
  // This node has never had a heartbeat from the peer: the path may have been broken since before
  // the peer was added
  if (state === "pending") return heardBy.length > 0;
  // A silent node's last report of executor progress is outdated, so ignore that report
  if (state === "suspected") return true;
  const age = progress?.executorAgeMs ?? null;
  return state === "alive" && age !== null && age <= admitProgressMs;
}

/**
 * Returns the peers that may have a path to the node `unreached`. Nothing is known about the paths
 * of a peer whose services are starting.
 */
export function bridgesTo(
  unreached: PeerReport,
  { peers }: MembershipReport,
): readonly PeerReport[] {
  const { heardBy } = unreached;
  const hasPath = ({ node, state, mutual }: PeerReport): boolean =>
    state === "alive" && mutual && (heardBy.length === 0 || heardBy.includes(node));
  return peers
    .filter(({ node }) => node !== unreached.node && !unreached.suspectedBy.includes(node))
    .filter(
      (peer) => peer.progress?.diskWaitMs === undefined && (hasPath(peer) || isStarting(peer)),
    );
}
