/**
 * Who belongs to the cluster: each node with the identity of its store, and whether it votes. The
 * founding fixes the first list (bootstrap.ts), entries of the log change it (apply-members.ts).
 * A new node, and one with a new store, gets the replicated state first and votes afterwards.
 */
import type { LogIndex, NodeName } from "@quorate/core";
import type { StoredIdentity } from "../io/store-identity.ts";
import type { MemberList, Roster } from "@quorate/replica";

type Listed = Pick<StoredIdentity, "roster" | "learners">;

/** Lists that were made already: each packet of another node is checked against one. */
const MEMBER_LISTS = new WeakMap<Listed, MemberList>();

/** Null: this store belongs to no cluster yet. */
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

/**
 * What the store keeps from now on, so that a start begins with the newest list that was applied
 * here.
 */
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

/** What a packet says of its sender's place in the cluster. Version 0.1.0 says nothing. */
export interface Sender {
  readonly node: NodeName;
  readonly storeId?: string;
  readonly changedAt?: LogIndex;
  /**
   * An answer counts as the word of a member; a request may come from one that is not known yet.
   */
  readonly answers: boolean;
}

/**
 * Whether a packet comes from the member that it names. The list here may be older than the
 * sender's: then a request is taken, for that is how the newer one arrives.
 */
export function isFromMember(identity: StoredIdentity, sender: Sender): boolean {
  const member = membersOf(identity)?.[sender.node];
  if (sender.storeId === undefined || member?.storeId === sender.storeId)
    return member !== undefined;
  return !sender.answers && (sender.changedAt ?? 0) > (identity.changedAt ?? 0);
}
