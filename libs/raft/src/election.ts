/**
 * Campaigns and votes. A campaign starts with a pre-vote, which changes no term, so a node that
 * cannot win does not disrupt the cluster. Votes and pre-votes are refused while a live leader's
 * lease holds (see `inLease`). Sources: Raft paper 5.2 and 5.4.1, Ongaro's thesis 4.2.3 and 9.6,
 * etcd-io/raft.
 */
import type { NodeName } from "@quorate/core";
import { staleField, settleStaleVoters } from "./stale-store.ts";
import { becomeLeader } from "./leader.ts";
import { electorsOf, isVoter } from "./members.ts";
import {
  type RaftState,
  type Vote,
  currentLeader,
  becomeFollower,
  restartElectionTimer,
} from "./state.ts";
import type { Message } from "./types.ts";

/**
 * Requests votes or pre-votes. `force` is set for a leadership transfer, and makes voters answer
 * even while the current leader's lease holds.
 */
export function campaign(state: RaftState, kind: "preVote" | "vote", force: boolean): void {
  const { config, log } = state;
  if (kind === "vote") {
    state.term += 1;
    state.votedFor = config.node;
  }
  state.roleState = { role: kind === "vote" ? "candidate" : "preCandidate", votes: new Map() };
  restartElectionTimer(state);
  const term = kind === "vote" ? state.term : state.term + 1;
  for (const to of electorsOf(state).filter((voter) => voter !== config.node)) {
    const { lastIndex, lastTerm } = log;
    state.messages.push({
      kind,
      from: config.node,
      to,
      term,
      lastIndex,
      lastTerm,
      force,
      ...staleField(state),
    });
  }
  countVote(state, config.node, { granted: true, doubt: state.doubt });
}

/**
 * Handles the `campaign` input. Leaders and candidates ignore it, as do learners outside a pair.
 */
export function campaignOnRequest(state: RaftState): void {
  const { role } = state.roleState;
  if (!electorsOf(state).includes(state.config.node)) return;
  if (role === "follower" || role === "preCandidate") campaign(state, "preVote", false);
}

/** Advances the election timer of a non-leader, and campaigns when it expires. */
export function tickElection(state: RaftState, isPassive: boolean): void {
  state.elapsedTicks += 1;
  // The learner of a pair never campaigns by itself, but must notice that its leader is gone
  const isLearner = state.isPair && !isVoter(state, state.config.node);
  if (isLearner && state.elapsedTicks >= state.timeoutTicks)
    becomeFollower(state, state.term, null);
  if (isPassive || !isVoter(state, state.config.node)) return;
  // A sole voter has no leader to wait for.
  const isDue = state.elapsedTicks >= state.timeoutTicks || electorsOf(state).length === 1;
  if (isDue) campaign(state, "preVote", false);
}

/**
 * True if this node received a message from its leader less than `electionTicks` ago and that
 * leader has not been declared dead. Always true on the leader itself, so vote requests cannot
 * depose it; a leader steps down only through check-quorum or when another kind of message carries
 * a newer term.
 */
export function inLease(state: RaftState): boolean {
  const { roleState } = state;
  if (roleState.role === "leader") return true;
  if (roleState.role !== "follower" || roleState.leader === null) return false;
  return roleState.trusted && state.elapsedTicks < state.config.electionTicks;
}

/**
 * Handles the `peerDead` input: ends the lease if the dead node is the leader. The leader's next
 * message restores the lease.
 */
export function endLeaseOf(state: RaftState, node: NodeName): void {
  const { roleState } = state;
  if (roleState.role === "follower" && roleState.leader === node) roleState.trusted = false;
}

/**
 * Answers a vote request for this node's term, or a pre-vote request for this or a newer term. A
 * repeated request from the same candidate is granted again, as the first reply may have been lost.
 * The exception is a candidate with a stale store, which may already have led this term and lost
 * its record of that. A refusal carries this node's term; a grant carries the request's term.
 */
export function receiveVote(
  state: RaftState,
  message: Extract<Message, { kind: "preVote" | "vote" }>,
): void {
  const { kind, from, term, doubt } = message;
  const free =
    (state.votedFor === from && doubt === undefined) ||
    (state.votedFor === null && currentLeader(state) === null) ||
    (kind === "preVote" && term > state.term);
  const granted = free && state.log.isCoveredBy(message);
  if (granted && kind === "vote") {
    state.votedFor = from;
    state.elapsedTicks = 0;
  }
  answerVote(state, message, granted);
}

export function answerVote(
  state: RaftState,
  request: Extract<Message, { kind: "preVote" | "vote" }>,
  granted: boolean,
): void {
  const kind = request.kind === "vote" ? "voteReply" : "preVoteReply";
  const term = granted ? request.term : state.term;
  const answer = { granted, ...staleField(state) };
  state.messages.push({ kind, from: state.config.node, to: request.from, term, ...answer });
}

/**
 * Counts a reply only if it belongs to the current campaign: a pre-vote reply must be for the next
 * term, and a vote reply for the current term.
 */
export function receiveVoteReply(
  state: RaftState,
  message: Extract<Message, { kind: "preVoteReply" | "voteReply" }>,
): void {
  const { kind, from, term, granted, doubt = null } = message;
  const { role } = state.roleState;
  const vote = { granted, doubt };
  if (kind === "voteReply" && role === "candidate") countVote(state, from, vote);
  if (kind === "preVoteReply" && role === "preCandidate" && (!granted || term === state.term + 1)) {
    countVote(state, from, vote);
  }
}

/**
 * Counts a vote. The candidate wins with a majority of the voters, not counting votes from nodes
 * with a stale store, or with the votes of all voters, stale or not (stale-store.ts).
 */
function countVote(state: RaftState, from: NodeName, vote: Vote): void {
  const { roleState } = state;
  const electors = electorsOf(state);
  const { length } = electors;
  const quorum = Math.floor(length / 2) + 1;
  if (roleState.role !== "preCandidate" && roleState.role !== "candidate") return;
  if (roleState.votes.has(from) || !electors.includes(from)) return;
  roleState.votes.set(from, vote);
  const votes = [...roleState.votes.values()];
  const grants = votes.filter(({ granted }) => granted).length;
  const counted = votes.filter(({ granted, doubt }) => granted && doubt === null).length;
  if (counted >= quorum || grants === length) {
    if (roleState.role === "candidate") win(state, roleState.votes, counted >= quorum);
    else campaign(state, "vote", false);
  } else if (votes.length - grants > length - quorum || votes.length === length) {
    becomeFollower(state, state.term, null);
  }
}

function win(state: RaftState, votes: ReadonlyMap<NodeName, Vote>, byMajority: boolean): void {
  state.doubt = null;
  const leading = becomeLeader(state);
  if (byMajority) return;
  const staleVoters = [...votes].flatMap(([node, { doubt }]) =>
    doubt === null ? [] : [[node, doubt] as const],
  );
  settleStaleVoters(state, leading, new Map(staleVoters));
}
