/**
 * Campaigns and votes. A campaign starts with a pre-vote, which changes no term anywhere: a node
 * that could not win disturbs nobody. Votes and pre-votes are refused under the lease of a living
 * leader (see `inLease`). Sources: Raft paper 5.2 and 5.4.1, Ongaro's thesis 4.2.3 and 9.6,
 * etcd-io/raft.
 */
import type { NodeName } from "@quorate/core";
import { ownDoubt, settleDoubts } from "./doubt.ts";
import { lead } from "./leader.ts";
import { isVoter, quorumOf } from "./members.ts";
import { type RaftState, type Vote, currentLeader, follow, restartElectionTimer } from "./state.ts";
import type { Message } from "./types.ts";

/**
 * Asks for votes, or first whether they would be given. `force` overrides leases: the leader itself
 * asked for it.
 */
export function campaign(state: RaftState, kind: "preVote" | "vote", force: boolean): void {
  const { config, log } = state;
  if (kind === "vote") {
    state.term += 1;
    state.votedFor = config.node;
  }
  state.standing = { role: kind === "vote" ? "candidate" : "preCandidate", votes: new Map() };
  restartElectionTimer(state);
  const term = kind === "vote" ? state.term : state.term + 1;
  for (const to of state.members.voters.filter((voter) => voter !== config.node)) {
    const { lastIndex, lastTerm } = log;
    state.messages.push({
      kind,
      from: config.node,
      to,
      term,
      lastIndex,
      lastTerm,
      force,
      ...ownDoubt(state),
    });
  }
  countVote(state, config.node, { granted: true, doubt: state.doubt });
}

/**
 * `campaign` input: a leader, and a candidate that is waiting for its votes, have nothing to gain.
 */
export function campaignOnRequest(state: RaftState): void {
  const { role } = state.standing;
  if (!isVoter(state, state.config.node)) return;
  if (role === "follower" || role === "preCandidate") campaign(state, "preVote", false);
}

/** One tick of a node that does not lead. */
export function tickElection(state: RaftState, isPassive: boolean): void {
  state.elapsedTicks += 1;
  if (isPassive || !isVoter(state, state.config.node)) return;
  // Where one vote is enough there is no leader to wait for
  const isDue = state.elapsedTicks >= state.timeoutTicks || quorumOf(state) === 1;
  if (isDue) campaign(state, "preVote", false);
}

/**
 * Whether this node stands by a leader it heard less than `electionTicks` ago and that is not
 * declared dead. A leader stands by itself: it gives up by check-quorum or when it meets a newer
 * term in use.
 */
export function inLease(state: RaftState): boolean {
  const { standing } = state;
  if (standing.role === "leader") return true;
  if (standing.role !== "follower" || standing.leader === null) return false;
  return standing.trusted && state.elapsedTicks < state.config.electionTicks;
}

/** `peerDead` input: the lease of a dead leader ends now. Hearing it again restores the lease. */
export function distrust(state: RaftState, node: NodeName): void {
  const { standing } = state;
  if (standing.role === "follower" && standing.leader === node) standing.trusted = false;
}

/**
 * Answers a (pre-)vote whose term is this node's (a pre-vote's may be newer). Granting repeats for
 * the same candidate, as its answer may have been lost; but not for one in doubt, which may have
 * led this term and forgotten it. A refusal carries this node's term, a grant that of the request.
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
  const answer = { granted, ...ownDoubt(state) };
  state.messages.push({ kind, from: state.config.node, to: request.from, term, ...answer });
}

/**
 * A grant counts for the campaign it was asked for only: a pre-vote asks for the next term, a vote
 * for this one.
 */
export function receiveVoteReply(
  state: RaftState,
  message: Extract<Message, { kind: "preVoteReply" | "voteReply" }>,
): void {
  const { kind, from, term, granted, doubt = null } = message;
  const { role } = state.standing;
  const vote = { granted, doubt };
  if (kind === "voteReply" && role === "candidate") countVote(state, from, vote);
  if (kind === "preVoteReply" && role === "preCandidate" && (!granted || term === state.term + 1)) {
    countVote(state, from, vote);
  }
}

/** More than half of the voters, without those in doubt; or all voters, with them (doubt.ts). */
function countVote(state: RaftState, from: NodeName, vote: Vote): void {
  const { standing, members } = state;
  const quorum = quorumOf(state);
  if (standing.role !== "preCandidate" && standing.role !== "candidate") return;
  if (standing.votes.has(from) || !isVoter(state, from)) return;
  standing.votes.set(from, vote);
  const votes = [...standing.votes.values()];
  const grants = votes.filter(({ granted }) => granted).length;
  const counted = votes.filter(({ granted, doubt }) => granted && doubt === null).length;
  const { length } = members.voters;
  if (counted >= quorum || grants === length) {
    if (standing.role === "candidate") win(state, standing.votes, counted >= quorum);
    else campaign(state, "vote", false);
  } else if (votes.length - grants > length - quorum || votes.length === length) {
    follow(state, state.term, null);
  }
}

function win(state: RaftState, votes: ReadonlyMap<NodeName, Vote>, byMajority: boolean): void {
  state.doubt = null;
  const leading = lead(state);
  if (byMajority) return;
  const doubts = [...votes].flatMap(([node, { doubt }]) =>
    doubt === null ? [] : [[node, doubt] as const],
  );
  settleDoubts(state, leading, new Map(doubts));
}
