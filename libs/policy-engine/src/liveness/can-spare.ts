/** Tells whether the cluster could take over from a node that may still be serving. */
import { type Cib, clusterValue, isTrue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Replica, nodeAttribute } from "@quorate/replica";
import type { LivenessRules } from "../io/engine-config.ts";
import { isAskedToLeave } from "../state-queries/leave-request.ts";
import { isWaitingForDisk } from "./peer-symptoms.ts";

export interface ClusterCondition {
  readonly replica: Replica;
  readonly report: MembershipReport;
  readonly rules: LivenessRules;
  /** True in two-node mode, where either voter may continue alone. */
  readonly isPair: boolean;
  readonly isResponsive: (node: NodeName) => boolean;
}

/** True if fencing is enabled, the quorum would last, and another member takes resources. */
export function canSpare(node: NodeName, cluster: ClusterCondition): boolean {
  const { cib, view } = cluster.replica;
  if (!isFencingEnabled(cib.root) || clusterValue(cib, "maintenance-mode")) return false;
  if (isTrue(nodeAttribute(cib, node, "maintenance"))) return false;
  const hasSuccessor = view.members.some(
    ({ node: other }) =>
      other !== node && cluster.isResponsive(other) && takesResources(cib, other),
  );
  return hasSuccessor && (cluster.isPair || hasQuorumWithout(node, cluster));
}

function takesResources(cib: Cib, node: NodeName): boolean {
  const isSet = (name: string): boolean => isTrue(nodeAttribute(cib, node, name));
  return !isSet("standby") && !isSet("maintenance") && !isAskedToLeave(cib, node);
}

function hasQuorumWithout(node: NodeName, { replica, report, rules }: ClusterCondition): boolean {
  const canVote = (peer: PeerReport): boolean =>
    peer.mutual &&
    (peer.progress?.policyEngineAgeMs ?? Infinity) <= rules.commandDeadTimeMs &&
    !isWaitingForDisk(peer);
  const peers = report.peers.filter((one) => replica.roster?.members[one.node]?.votes !== false);
  const working = [report, ...peers.filter(canVote)].filter((one) => one.node !== node);
  // The DC is a voter too
  return 2 * working.length > peers.length + 1;
}
