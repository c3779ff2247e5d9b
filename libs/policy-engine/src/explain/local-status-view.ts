/**
 * One node's current picture of the cluster, for status output. The replica alone is not enough:
 * the replica shows a silent node as online until the node's loss is committed, and nothing can be
 * committed without quorum.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { withResults } from "./uncommitted-results.ts";
import { withoutFailedLeaving } from "../node-state/leave-request.ts";
import { withoutPrivateAttributes } from "../node-state/private-attributes.ts";
import { withStoppedNodes } from "../node-state/stopped-nodes.ts";
import { type Replica, changeNodeState, lastKnownCib, setNodeStatus } from "@quorate/replica";

export interface Outlook {
  /** The CIB with this node's local observations applied. This copy is never stored. */
  readonly cib: Cib;
  /** Members whose state is currently unknown, with the reason. */
  readonly missing: ReadonlyMap<NodeName, string>;
  /**
   * Nodes not seen since the cluster started. Nothing is scheduled until each of these nodes joins
   * or is declared lost.
   */
  readonly awaited: readonly NodeName[];
}

export interface OutlookInput {
  readonly replica: Replica;
  readonly node: NodeName;
  /** Null before the first membership report. */
  readonly report: MembershipReport | null;
  /** Last results of this node's own executor. */
  readonly own: Iterable<OperationResult>;
  /** Silent members that have not been declared lost yet. Default: none. */
  readonly suspects?: readonly NodeName[];
}

export function outlookOf(input: OutlookInput): Outlook {
  const { replica, node, report, own, suspects = [] } = input;
  const missing = new Map<NodeName, string>();
  for (const [other, { condition }] of replica.nodes) {
    if (other === node || condition !== "member" || suspects.includes(other)) continue;
    const peer = report?.peers.find((one) => one.node === other);
    const why = whyMissing(replica, { other, peer, hasQuorum: report?.connectedQuorum ?? false });
    if (why !== null) missing.set(other, why);
  }
  const known = withStoppedNodes(withoutPrivateAttributes(lastKnownCib(replica)), replica);
  const lost = [...missing.keys()].reduce(
    (cib, other) => changeNodeState(cib, other, (state) => setNodeStatus(state, "lost")),
    withoutFailedLeaving(known, replica, missing),
  );
  const cib = report?.connectedQuorum === true ? lost : withResults(lost, node, own);
  return { cib, missing, awaited: awaitedNodes(replica) };
}

interface Sight {
  readonly other: NodeName;
  readonly peer: PeerReport | undefined;
  readonly hasQuorum: boolean;
}

/**
 * Returns why a member's state is unknown, or null if the state is known. With quorum, the answer
 * depends on whether a majority suspects the member, so that all nodes show the same status.
 */
function whyMissing(replica: Replica, { other, peer, hasQuorum }: Sight): string | null {
  const isIn = replica.view.members.some((member) => member.node === other);
  if (hasQuorum && !isIn) return "not seen since the cluster started";
  if (hasQuorum) return peer?.majoritySuspects === true ? silence(peer) : null;
  return peer?.state === "alive" || peer?.state === "leaving" ? null : silence(peer);
}

function silence(peer: PeerReport | undefined): string {
  const silentMs = (peer?.links ?? []).flatMap((link) => link.silentMs ?? []);
  if (silentMs.length === 0) return "no heartbeat since this node's membership service started";
  return `no heartbeat for ${Math.round(Math.min(...silentMs) / 1000)} s`;
}

/** Returns the nodes that are members or pending but not in the view, as during a cold start. */
function awaitedNodes({ nodes, view }: Replica): readonly NodeName[] {
  if (view.id === 0) return [];
  const isAwaited = (node: NodeName): boolean => {
    const condition = nodes.get(node)?.condition;
    const isOpen = condition === "member" || condition === "pending";
    return isOpen && !view.members.some((member) => member.node === node);
  };
  return [...nodes.keys()].filter(isAwaited);
}
