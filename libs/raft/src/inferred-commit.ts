/**
 * Advances the commit index without a leader, in a group of two voters. A leader can fail after it
 * has committed an entry and before it has announced that. If the entry promotes a third member,
 * the survivors are a majority, but cannot elect a leader until they have applied the entry.
 */
import type { LogIndex } from "@quorate/core";
import { isVoter } from "./members.ts";
import type { RaftState } from "./state.ts";
import type { LogPosition } from "./types.ts";

/**
 * Handles the `commitReceived` input. A leader stores an entry before it sends it, so an entry that
 * the other voter created and this voter holds is on both disks, and thus committed with all
 * earlier entries. The stored vote shows whether this node led the current term; for earlier terms
 * that is unknown.
 */
export function commitReceived(state: RaftState, index: LogIndex): void {
  const { config, members, log } = state;
  if (members.voters.length !== 2 || !isVoter(state, config.node) || state.doubt !== null) return;
  if (state.votedFor !== config.node && log.lastTerm === state.term && index <= log.lastIndex)
    log.commitTo(index);
}

/**
 * Handles the `commitLikePeer` input. If this log holds the peer's last entry, it also holds all of
 * the peer's earlier entries (log matching).
 */
export function commitLikePeer({ log }: RaftState, index: LogIndex, peerEnd: LogPosition): void {
  if (index <= peerEnd.index && log.termAt(peerEnd.index) === peerEnd.term) log.commitTo(index);
}
