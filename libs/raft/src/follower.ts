/** What a follower does with its leader's messages. Source: Raft paper 5.3. */
import { type NodeName, assert } from "@quorate/core";
import { endDoubt, ownDoubt } from "./doubt.ts";
import { campaign } from "./election.ts";
import { isVoter } from "./members.ts";
import { type RaftState, follow } from "./state.ts";
import type { Message } from "./types.ts";

/**
 * An append of this node's term: its sender is the leader of the term, whatever this node was up
 * to.
 */
export function receiveAppend(
  state: RaftState,
  message: Extract<Message, { kind: "append" }>,
): void {
  const { log } = state;
  const { from, prevIndex, prevTerm, entries, commit } = message;
  followSender(state, from);
  if (log.accept(prevIndex, prevTerm, entries)) {
    const isTold = hasTold(state, message);
    endDoubt(state, message.endsDoubt);
    const known = prevIndex + entries.length;
    log.commitTo(Math.min(commit, known));
    if (!isTold) answerAppend(state, message, { accepted: true, index: known });
  } else {
    answerAppend(state, message, { accepted: false, index: log.hintBelow(prevIndex, prevTerm) });
  }
}

/**
 * The leader only tells how far the log is committed, and has heard all that this node could answer.
 * If that answer was lost, the next heartbeat asks again.
 */
function hasTold(
  { told, term, doubt }: RaftState,
  { prevIndex, entries, round, endsDoubt }: Extract<Message, { kind: "append" }>,
): boolean {
  if (told === null || entries.length > 0 || doubt !== null || endsDoubt !== undefined)
    return false;
  return told.term === term && told.round === round && told.index === prevIndex;
}

/** Only the leader of this node's term says what it said. */
export function followSender(state: RaftState, from: NodeName): void {
  const { standing } = state;
  assert(standing.role !== "leader", `${from} and this node both lead term ${state.term}`);
  if (standing.role === "follower" && standing.leader === from) {
    standing.trusted = true;
    state.elapsedTicks = 0;
  } else {
    follow(state, state.term, from);
  }
}

export function answerAppend(
  state: RaftState,
  { from: to, round }: Extract<Message, { kind: "append" | "snapshot" }>,
  { accepted, index }: { readonly accepted: boolean; readonly index: number },
): void {
  const { config, term } = state;
  const answer = { accepted, index, round, ...ownDoubt(state) };
  state.told = accepted ? { term, round, index } : null;
  state.messages.push({ kind: "appendReply", from: config.node, to, term, ...answer });
}

/** The leader hands over: campaign without pre-vote and against all leases. */
export function receiveTimeoutNow(state: RaftState): void {
  const { standing, config, doubt } = state;
  const mayLead = isVoter(state, config.node) && doubt === null;
  if (standing.role === "follower" && mayLead) campaign(state, "vote", true);
}
