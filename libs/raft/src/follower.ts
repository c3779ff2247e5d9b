/** A follower's handling of messages from its leader. Source: Raft paper 5.3. */
import { type NodeName, assert } from "@quorate/core";
import { clearStale, staleField } from "./stale-store.ts";
import { campaign } from "./election.ts";
import { isVoter } from "./members.ts";
import { type RaftState, becomeFollower } from "./state.ts";
import type { Message } from "./types.ts";

/**
 * Handles an append for the current term. The sender is that term's leader, so this node steps down
 * if it is a candidate.
 */
export function receiveAppend(
  state: RaftState,
  message: Extract<Message, { kind: "append" }>,
): void {
  const { log } = state;
  const { from, prevIndex, prevTerm, entries, commit } = message;
  followSender(state, from);
  if (log.accept(prevIndex, prevTerm, entries)) {
    const isRedundant = isRedundantReply(state, message);
    clearStale(state, message.endsDoubt);
    const known = prevIndex + entries.length;
    log.commitTo(Math.min(commit, known));
    if (!isRedundant) answerAppend(state, message, { accepted: true, index: known });
  } else {
    answerAppend(state, message, { accepted: false, index: log.hintBelow(prevIndex, prevTerm) });
  }
}

/**
 * True if no reply needs to be sent, because the append only advances the commit index and the
 * reply would be identical to the previous reply. If the previous reply was lost, the next
 * heartbeat triggers a new reply.
 */
function isRedundantReply(
  { lastAck, term, doubt }: RaftState,
  { prevIndex, entries, round, endsDoubt }: Extract<Message, { kind: "append" }>,
): boolean {
  if (lastAck === null || entries.length > 0 || doubt !== null || endsDoubt !== undefined)
    return false;
  return lastAck.term === term && lastAck.round === round && lastAck.index === prevIndex;
}

/**
 * Follows the sender of an append or snapshot for the current term; only the leader sends those.
 */
export function followSender(state: RaftState, from: NodeName): void {
  const { roleState } = state;
  assert(roleState.role !== "leader", `${from} and this node both lead term ${state.term}`);
  if (roleState.role === "follower" && roleState.leader === from) {
    roleState.trusted = true;
    state.elapsedTicks = 0;
  } else {
    becomeFollower(state, state.term, from);
  }
}

export function answerAppend(
  state: RaftState,
  { from: to, round }: Extract<Message, { kind: "append" | "snapshot" }>,
  { accepted, index }: { readonly accepted: boolean; readonly index: number },
): void {
  const { config, term } = state;
  const answer = { accepted, index, round, ...staleField(state) };
  state.lastAck = accepted ? { term, round, index } : null;
  state.messages.push({ kind: "appendReply", from: config.node, to, term, ...answer });
}

/**
 * Handles a leadership transfer: campaigns at once, skipping the pre-vote and overriding leases.
 */
export function receiveTimeoutNow(state: RaftState): void {
  const { roleState, config, doubt } = state;
  const mayLead = isVoter(state, config.node) && doubt === null;
  if (roleState.role === "follower" && mayLead) campaign(state, "vote", true);
}
