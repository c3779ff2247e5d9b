/** Queries on the replica for two-node mode. Source: docs/adr/0029-two-nodes.md. */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type MemberList, type Replica, hasCaughtUpMark, hasFenceIntent } from "@quorate/replica";
import type { NodeBoot } from "./watchdog-reset-promise.ts";

export interface TwoNodeQuery {
  readonly node: NodeName;
  readonly members: MemberList;
  readonly witnesses?: readonly NodeName[];
}

/** Returns the other member if two-node mode is active, otherwise null. */
export function twoNodePeer(
  { cib }: Pick<Replica, "cib">,
  { node, members, witnesses = [] }: TwoNodeQuery,
): NodeName | null {
  const names = Object.keys(members);
  if (names.length !== 2 || !names.includes(node)) return null;
  if (names.some((name) => witnesses.includes(name)) || !clusterValue(cib, "two-node")) return null;
  return names.find((name) => name !== node)!;
}

/** True if this boot of the node is a member that holds every committed entry. */
export function isCaughtUpMember(replica: Replica, boot: NodeBoot): boolean {
  const record = replica.nodes.get(boot.node);
  const isMember = record?.condition === "member" && record.bootId === boot.bootId;
  return isMember && hasCaughtUpMark(replica, boot) && !hasFenceIntent(replica, boot);
}
