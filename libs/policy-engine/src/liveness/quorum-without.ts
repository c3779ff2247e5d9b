/** Tells whether the quorum would outlast the loss of a node. */
import type { NodeName } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";
import type { LivenessRules } from "../io/engine-config.ts";
import { isWaitingForDisk } from "./peer-symptoms.ts";

export interface ClusterCondition {
  readonly replica: Replica;
  readonly report: MembershipReport;
  readonly rules: LivenessRules;
}

export function hasQuorumWithout(
  node: NodeName,
  { replica, report, rules }: ClusterCondition,
): boolean {
  const canVote = (peer: PeerReport): boolean =>
    peer.mutual &&
    (peer.progress?.policyEngineAgeMs ?? Infinity) <= rules.commandDeadTimeMs &&
    !isWaitingForDisk(peer);
  const peers = report.peers.filter((one) => replica.roster?.members[one.node]?.votes !== false);
  const working = [report, ...peers.filter(canVote)].filter((one) => one.node !== node);
  // The DC is a voter too
  return 2 * working.length > peers.length + 1;
}
