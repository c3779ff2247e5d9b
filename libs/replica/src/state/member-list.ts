/** The members of the cluster: each node with the identity of its store, and whether it votes. */
import type { LogIndex, NodeName } from "@quorate/core";

export interface Member {
  /**
   * The id of the member's store. A node with the same name but a different store does not count as
   * this member.
   */
  readonly storeId: string;
  readonly votes: boolean;
}

export type MemberList = Readonly<Record<NodeName, Member>>;

export interface Roster {
  /** The index of the entry that set this list. */
  readonly changedAt: LogIndex;
  readonly members: MemberList;
}

export function votersOf(members: MemberList): readonly NodeName[] {
  return Object.keys(members).filter((node) => members[node]?.votes === true);
}
