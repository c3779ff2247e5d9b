/** The members of the cluster: each node with the identity of its store, and whether it votes. */
import type { LogIndex, NodeName } from "@quorate/core";

export interface Member {
  /** Identity of its store: another store under this name is not this member. */
  readonly storeId: string;
  readonly votes: boolean;
}

export type MemberList = Readonly<Record<NodeName, Member>>;

export interface Roster {
  /** Entry that made it. */
  readonly changedAt: LogIndex;
  readonly members: MemberList;
}

export function votersOf(members: MemberList): readonly NodeName[] {
  return Object.keys(members).filter((node) => members[node]?.votes === true);
}
