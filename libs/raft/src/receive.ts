/**
 * Checks the term of incoming messages and dispatches them (Raft paper 5.1, etcd-io/raft `Step`).
 * - A newer term is adopted, except from a pre-vote or its grant, whose term is not in use yet. A
 *   vote or pre-vote request for a newer term is ignored while the leader's lease holds.
 * - A request with an older term is answered with our term, so that the sender catches up. A reply
 *   with an older term is dropped.
 */
import { answerVote, inLease, receiveVote, receiveVoteReply } from "./election.ts";
import { answerAppend, receiveAppend, receiveTimeoutNow } from "./follower.ts";
import { receiveAppendReply } from "./leader.ts";
import { receiveRead } from "./read-index.ts";
import { receiveSnapshot } from "./receive-snapshot.ts";
import { receiveSnapshotReply } from "./send-snapshot.ts";
import { type RaftState, becomeFollower } from "./state.ts";
import { rivalOf } from "./sole-voter.ts";
import type { Message } from "./types.ts";

/**
 * Ignores messages addressed to another node. Requests are accepted from any sender, because a
 * lagging member may not know the leader or candidate as a member yet; the caller filters out nodes
 * that never belonged to the cluster. Replies count only from members.
 */
export function receive(state: RaftState, message: Message): void {
  if (message.to !== state.config.node) return;
  const rival = rivalOf(state, message);
  if (rival !== null) state.rival = rival;
  else if (message.term < state.term) answerOlder(state, message);
  else if (message.term === state.term || handleNewerTerm(state, message)) handle(state, message);
}

/** Handles a message with a newer term. Returns false if the message must be ignored. */
function handleNewerTerm(state: RaftState, message: Message): boolean {
  const asksVote = message.kind === "preVote" || message.kind === "vote";
  if (asksVote && !message.force && inLease(state)) return false;
  if (message.kind === "preVote" || (message.kind === "preVoteReply" && message.granted))
    return true;
  const isLeaders = message.kind === "append" || message.kind === "snapshot";
  becomeFollower(state, message.term, isLeaders ? message.from : null);
  return true;
}

function answerOlder(state: RaftState, message: Message): void {
  switch (message.kind) {
    case "append":
    case "snapshot":
      return answerAppend(state, message, { accepted: false, index: 0 });
    case "preVote":
    case "vote":
      return answerVote(state, message, false);
    case "preVoteReply":
    case "voteReply":
    case "appendReply":
    case "snapshotReply":
    case "read":
    case "readReply":
    case "timeoutNow":
      return;
  }
}

function handle(state: RaftState, message: Message): void {
  switch (message.kind) {
    case "preVote":
    case "vote":
      return receiveVote(state, message);
    case "preVoteReply":
    case "voteReply":
      return receiveVoteReply(state, message);
    case "append":
      return receiveAppend(state, message);
    case "appendReply":
      if (state.roleState.role === "leader") receiveAppendReply(state, state.roleState, message);
      return;
    case "snapshot":
      return receiveSnapshot(state, message);
    case "snapshotReply":
      if (state.roleState.role === "leader") receiveSnapshotReply(state, state.roleState, message);
      return;
    case "read":
      if (state.roleState.role === "leader") receiveRead(state.roleState, message);
      return;
    case "readReply":
      state.reads.push({ id: message.id, index: message.index });
      return;
    case "timeoutNow":
      return receiveTimeoutNow(state);
  }
}
