/**
 * Who belongs to the group. A change is an entry like any other; it holds for a member from the
 * moment at which that member applied it. That is safe while only one voter comes or goes at a
 * time, and the next change waits until the leader applied the one before: two majorities of
 * neighbouring sets share a member, and that one refuses whoever lacks the newer entry. So a leader
 * changes nothing before the first entry of its term is committed (the caller's part). A leader
 * that is no voter any more leads on, without a voice of its own, until a voter has taken over:
 * only it may have the end of the log. Learners get the log and count for nothing; one that was
 * made a voter and does not know it yet votes when it is asked. Source: Ongaro's thesis 4.1 and
 * 4.2; etcd-io/raft, which applies changes in the same way.
 */
import { type NodeName, assert } from "@quorate/core";
import { beginProgress } from "./progress.ts";
import { type Leading, type RaftState, follow } from "./state.ts";
import type { Members } from "./types.ts";

/** A leader asks for each follower at each message: a search in the list would be slow. */
const VOTERS = new WeakMap<Members, ReadonlySet<NodeName>>();

export function isVoter({ members }: RaftState, node: NodeName): boolean {
  let voters = VOTERS.get(members);
  if (voters === undefined) VOTERS.set(members, (voters = new Set(members.voters)));
  return voters.has(node);
}

/** Voters that make a majority. */
export function quorumOf({ members }: RaftState): number {
  return Math.floor(members.voters.length / 2) + 1;
}

/** All but this node. */
export function peersOf({ config, members }: RaftState): readonly NodeName[] {
  return [...members.voters, ...members.learners].filter((node) => node !== config.node);
}

/** `members` input. */
export function changeMembers(state: RaftState, members: Members): void {
  const before = state.members;
  state.members = members;
  const { standing } = state;
  if (standing.role === "follower") return;
  if (standing.role !== "leader") return follow(state, state.term, null); // votes were counted by the old set
  assert(votersChanged(before, members) <= 1, "more than one voter comes or goes at once");
  updateFollowers(state, standing);
}

function votersChanged(before: Members, after: Members): number {
  const gone = before.voters.filter((node) => !after.voters.includes(node));
  const come = after.voters.filter((node) => !before.voters.includes(node));
  return gone.length + come.length;
}

function updateFollowers(state: RaftState, standing: Leading): void {
  const { followers } = standing;
  const peers = peersOf(state);
  for (const node of followers.keys()) if (!peers.includes(node)) followers.delete(node);
  for (const node of peers) {
    if (!followers.has(node)) followers.set(node, newProgress(state, standing.ticks));
  }
  if (standing.transfer !== null && !isVoter(state, standing.transfer.to)) standing.transfer = null;
}

/** It was not heard yet. */
export function newProgress(
  { log, config }: RaftState,
  ticks: number,
): ReturnType<typeof beginProgress> {
  return beginProgress(log.lastIndex, ticks - config.electionTicks);
}
