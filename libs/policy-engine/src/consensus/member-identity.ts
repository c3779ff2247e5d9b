/**
 * The member list: each node's store id, and whether it votes. Bootstrap fixes the first list
 * (bootstrap.ts), and log entries change it (apply-members.ts). A new node, or a node with a new
 * store, catches up as a learner before it votes.
 */
import type { LogIndex, NodeName } from "@quorate/core";
import type { StoredIdentity } from "../io/store-identity.ts";
import type { MemberList, Roster } from "@quorate/replica";

type Listed = Pick<StoredIdentity, "roster" | "learners">;

/**
 * Caches the member list of each identity, because every incoming packet is checked against the
 * list.
 */
const MEMBER_LISTS = new WeakMap<Listed, MemberList>();

/** Returns null if this store belongs to no cluster yet. */
export function membersOf(identity: Listed): MemberList | null {
  if (identity.roster === null) return null;
  const known = MEMBER_LISTS.get(identity);
  if (known !== undefined) return known;
  const made = listMembers(identity.roster, identity.learners);
  MEMBER_LISTS.set(identity, made);
  return made;
}

function listMembers(
  roster: Readonly<Record<NodeName, string>>,
  learners: Readonly<Record<NodeName, string>> = {},
): MemberList {
  const as =
    (votes: boolean) =>
    ([node, storeId]: readonly [NodeName, string]) =>
      [node, { storeId, votes }] as const;
  return Object.fromEntries([
    ...Object.entries(roster).map(as(true)),
    ...Object.entries(learners).map(as(false)),
  ]);
}

/** Returns the identity with the given member list, to be persisted for the next start. */
export function withRoster(
  identity: StoredIdentity,
  { changedAt, members }: Roster,
): StoredIdentity {
  const storesOf = (votes: boolean): Record<NodeName, string> =>
    Object.fromEntries(
      Object.entries(members)
        .filter(([, member]) => member.votes === votes)
        .map(([node, { storeId }]) => [node, storeId]),
    );
  return { ...identity, roster: storesOf(true), learners: storesOf(false), changedAt };
}

export function hasNewStore(
  node: NodeName,
  before: StoredIdentity,
  after: StoredIdentity,
): boolean {
  return membersOf(before)?.[node]?.storeId !== membersOf(after)?.[node]?.storeId;
}

/** The sender's identity as a packet states it. */
export interface Sender {
  readonly node: NodeName;
  readonly storeId?: string;
  readonly changedAt?: LogIndex;
  /**
   * True if the packet is a reply. A reply must come from a known member, but a request may come
   * from a member that was just added.
   */
  readonly answers: boolean;
}

/**
 * True if the packet's sender is a member and uses the store that the member list names. A request
 * from a sender with a newer member list is accepted too, because that is how the newer list
 * reaches this node.
 */
export function isFromMember(identity: StoredIdentity, sender: Sender): boolean {
  const member = membersOf(identity)?.[sender.node];
  if (member !== undefined && member.storeId === sender.storeId) return true;
  return !sender.answers && (sender.changedAt ?? 0) > (identity.changedAt ?? 0);
}
