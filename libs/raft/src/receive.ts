/**
 * Messages from other members: who may speak, whose term rules, and who handles it. Terms (Raft
 * paper 5.1, etcd-io/raft `Step`):
 * - newer: adopted, but not from a pre-vote or its grant (they speak of a term that is not in use
 *  yet), and not from a
 *   (pre-)vote while a leader's lease holds: that is not even answered.
 * - older: a request is answered with this node's term, so that its sender catches up; an answer is
 *  dropped.
 */
import { answerVote, inLease, receiveVote, receiveVoteReply } from "./election.ts";
import { answerAppend, receiveAppend, receiveTimeoutNow } from "./follower.ts";
import { receiveAppendReply } from "./leader.ts";
import { receiveRead } from "./read-index.ts";
import { receiveSnapshot } from "./receive-snapshot.ts";
import { receiveSnapshotReply } from "./send-snapshot.ts";
import { type RaftState, follow } from "./state.ts";
import type { Message } from "./types.ts";

/**
 * A message for another node changes nothing. Requests are taken from whoever sends them: a member
 * that lags behind may not know the leader, or a candidate, as a member yet. The caller keeps those
 * out that never belonged here. Answers count only from members.
 */
export function receive(state: RaftState, message: Message): void {
  if (message.to !== state.config.node) return;
  if (message.term < state.term) answerOlder(state, message);
  else if (message.term === state.term || meetNewer(state, message)) handle(state, message);
}

/** False when the message must be ignored. */
function meetNewer(state: RaftState, message: Message): boolean {
  const asksVote = message.kind === "preVote" || message.kind === "vote";
  if (asksVote && !message.force && inLease(state)) return false;
  if (message.kind === "preVote" || (message.kind === "preVoteReply" && message.granted))
    return true;
  const isLeaders = message.kind === "append" || message.kind === "snapshot";
  follow(state, message.term, isLeaders ? message.from : null);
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
      if (state.standing.role === "leader") receiveAppendReply(state, state.standing, message);
      return;
    case "snapshot":
      return receiveSnapshot(state, message);
    case "snapshotReply":
      if (state.standing.role === "leader") receiveSnapshotReply(state, state.standing, message);
      return;
    case "read":
      if (state.standing.role === "leader") receiveRead(state.standing, message);
      return;
    case "readReply":
      state.reads.push({ id: message.id, index: message.index });
      return;
    case "timeoutNow":
      return receiveTimeoutNow(state);
  }
}
