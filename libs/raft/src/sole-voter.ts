/**
 * The rules for a group of two members, in which either member may continue alone once the other is
 * known to be off. With two voters every committed entry is on both, so the survivor's log is
 * complete. The caller proves that the peer is off. Source: docs/adr/0029-two-nodes.md.
 */
import type { NodeName } from "@quorate/core";
import { campaign } from "./election.ts";
import { isVoter, peersOf } from "./members.ts";
import { type RaftState, becomeFollower } from "./state.ts";
import type { Input, Message } from "./types.ts";

/**
 * Handles the `becomeSoleVoter` input: commits the whole log and the given entries, and becomes the
 * leader and sole voter. The entries get a new term, which the peer cannot have led without this
 * node's vote. All of this is in one `Ready`, so it reaches the disk atomically.
 */
export function becomeSoleVoter(
  state: RaftState,
  { after, data }: Extract<Input, { kind: "becomeSoleVoter" }>,
): void {
  const { log, config } = state;
  const isUnchanged = log.lastIndex === after.index && log.lastTerm === after.term;
  if (!isUnchanged || !state.isPair || state.doubt !== null || !isVoter(state, config.node)) return;
  becomeFollower(state, state.term + 1, null);
  for (const one of data) log.append(state.term, one);
  log.commitTo(log.lastIndex);
  state.members = { voters: [config.node], learners: peersOf(state) };
  campaign(state, "vote", false);
}

/**
 * Returns the sender if this node is the sole voter and the message comes from a leader that it did
 * not vote for. Both nodes have then taken over, and their committed logs differ.
 */
export function rivalOf(state: RaftState, { kind, from, term }: Message): NodeName | null {
  if (!state.isPair || state.doubt !== null || (kind !== "append" && kind !== "snapshot"))
    return null;
  const isSoleVoter = state.members.voters.length === 1 && isVoter(state, state.config.node);
  const isUnelected = term > state.term || (term === state.term && state.votedFor !== from);
  return isSoleVoter && isUnelected ? from : null;
}
