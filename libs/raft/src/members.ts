/**
 * Membership changes. A change is an ordinary log entry and takes effect on each member when that
 * member applies it.
 *
 * This is safe if only one voter is added or removed at a time, and each change waits until the
 * leader has applied the previous one. Majorities of consecutive configurations then share a
 * member, which refuses to vote for a candidate that lacks the newer entry. For the same reason,
 * the caller must not propose a change before the first entry of the leader's term is committed.
 *
 * A leader that is no longer a voter keeps leading, without counting itself, until a voter takes
 * over, because it may be the only node with the end of the log. Learners receive the log but count
 * towards no majority. A learner that has been promoted but does not know it yet still votes when
 * asked.
 *
 * Source: Ongaro's thesis 4.1 and 4.2; etcd-io/raft, which applies changes in the same way.
 */
import { type NodeName, assert } from "@quorate/core";
import { beginProgress } from "./progress.ts";
import { type LeaderState, type RaftState, becomeFollower } from "./state.ts";
import type { Members } from "./types.ts";

/**
 * Caches the voter sets. The leader checks every follower on every message, so a list search would
 * be slow.
 */
const VOTERS = new WeakMap<Members, ReadonlySet<NodeName>>();

export function isVoter({ members }: RaftState, node: NodeName): boolean {
  let voters = VOTERS.get(members);
  if (voters === undefined) VOTERS.set(members, (voters = new Set(members.voters)));
  return voters.has(node);
}

/** Returns the number of voters that form a majority. */
export function quorumOf({ members }: RaftState): number {
  return Math.floor(members.voters.length / 2) + 1;
}

/**
 * Returns the members whose votes this node needs in a campaign. A stale sole voter with one
 * learner may have lost its vote since the backup, so that peer must agree, and may campaign too.
 */
export function electorsOf(state: RaftState): readonly NodeName[] {
  const { voters, learners } = state.members;
  if (voters.length !== 1 || learners.length !== 1) return voters;
  // A stale store may date from before the group became a pair
  const needsBoth = isVoter(state, state.config.node) ? state.doubt !== null : state.isPair;
  return needsBoth ? [...voters, ...learners] : voters;
}

/** Returns all voters and learners except this node. */
export function peersOf({ config, members }: RaftState): readonly NodeName[] {
  return [...members.voters, ...members.learners].filter((node) => node !== config.node);
}

/** Handles the `members` input. */
export function changeMembers(state: RaftState, members: Members): void {
  const before = state.members;
  state.members = members;
  const { roleState } = state;
  if (roleState.role === "follower") return;
  // The votes collected so far were counted against the old member list, so end any campaign.
  if (roleState.role !== "leader") return becomeFollower(state, state.term, null);
  assert(votersChanged(before, members) <= 1, "more than one voter was added or removed at once");
  updateFollowers(state, roleState);
}

function votersChanged(before: Members, after: Members): number {
  const gone = before.voters.filter((node) => !after.voters.includes(node));
  const come = after.voters.filter((node) => !before.voters.includes(node));
  return gone.length + come.length;
}

function updateFollowers(state: RaftState, roleState: LeaderState): void {
  const { followers } = roleState;
  const peers = peersOf(state);
  for (const node of followers.keys()) if (!peers.includes(node)) followers.delete(node);
  for (const node of peers) {
    if (!followers.has(node)) followers.set(node, newProgress(state, roleState.ticks));
  }
  if (roleState.transfer !== null && !isVoter(state, roleState.transfer.to))
    roleState.transfer = null;
}

/** Returns the initial replication state for a follower that has not answered yet. */
export function newProgress(
  { log, config }: RaftState,
  ticks: number,
): ReturnType<typeof beginProgress> {
  return beginProgress(log.lastIndex, ticks - config.electionTicks);
}
