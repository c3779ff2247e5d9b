/**
 * Handles members with a stale store. A store can go back in time: after a restore from a backup or
 * a virtual machine snapshot, or because a disk was not mounted. It has then lost votes and
 * acknowledged entries, so its vote could elect a leader that lacks committed entries. The caller
 * detects this and passes the `doubt` input.
 *
 * A stale member keeps replicating and flags every reply as stale. It counts towards no majority:
 * not for elections, commits, leases or reads. It recovers in one of two ways:
 * - The leader appends a barrier entry after learning that the member is stale, and commits it
 *   without that member. Any candidate that got one of the lost votes, for any newer term, either
 *   lacks this entry or would have needed a vote from a node that stored it. Once the stale member
 *   has the barrier too, it counts again.
 * - No majority exists without stale members, for example because all stores were restored. The
 *   election must then be unanimous. The winner has the newest surviving log, and no other leader
 *   can exist.
 *
 * The winner of an election is no longer stale: either its own vote was not counted, or the vote
 * was unanimous.
 *
 * Each stale episode has a random id, stored and sent as `doubt`. It keeps delayed messages about
 * an earlier episode from ending the current one.
 */
import type { NodeName } from "@quorate/core";
import { type Progress, beginProgress } from "./progress.ts";
import { type LeaderState, type RaftState, becomeFollower } from "./state.ts";

const ID_MAX = 2 ** 31;

/**
 * Handles the `doubt` input, which marks this node's store as stale. Draws a new random id for this
 * stale period, so that a delayed message about an earlier period cannot end the new period.
 */
export function markStale(state: RaftState): void {
  state.doubt = 1 + state.prng.below(ID_MAX - 1);
  if (state.roleState.role !== "follower") becomeFollower(state, state.term, null);
}

/** Returns the field that flags an outgoing message as coming from a stale store. */
export function staleField({ doubt }: RaftState): { readonly doubt?: number } {
  return doubt === null ? {} : { doubt };
}

/**
 * Clears this node's stale mark if `id`, taken from an append, identifies the current stale period.
 */
export function clearStale(state: RaftState, id: number | undefined): void {
  if (id === state.doubt) state.doubt = null;
}

/**
 * After a unanimous election, lets voters with a stale store count again without waiting for the
 * other voters to commit a barrier entry. `staleVoters` maps each such voter to the id of its stale
 * period.
 */
export function settleStaleVoters(
  { log }: RaftState,
  { followers }: LeaderState,
  staleVoters: ReadonlyMap<NodeName, number>,
): void {
  const barrier = log.lastIndex;
  for (const [node, id] of staleVoters) {
    const progress = followers.get(node);
    if (progress !== undefined)
      progress.doubt = { id, barrier, isSettled: true, endSentTick: null };
  }
}

/**
 * Records whether the follower's reply reports a stale store. Returns false if the reply is
 * outdated and must be dropped. Replies from a follower with a stale store are used for
 * replication, but count towards no majority.
 */
export function checkStaleReply(
  state: RaftState,
  progress: Progress,
  { doubt, round }: { readonly doubt?: number; readonly round: number },
): boolean {
  const known = progress.doubt;
  if (doubt === undefined) {
    if (known === null) return true;
    // The reply may have been sent before the follower's store became stale.
    if (known.endSentTick === null || round <= known.endSentTick) return false;
    progress.doubt = null;
    progress.endedEpisode = known.id;
    return true;
  }
  if (doubt === progress.endedEpisode) return false;
  if (known?.id !== doubt) markFollowerStale(state, progress, doubt);
  return true;
}

/**
 * Records that a follower's store is stale. Appends an empty "barrier" entry that the follower must
 * store before it counts again, and resets the follower's progress, because the follower may have
 * lost acknowledged entries.
 */
function markFollowerStale({ log, term }: RaftState, progress: Progress, id: number): void {
  log.append(term, new Uint8Array(0));
  const barrier = log.lastIndex;
  const { answeredTick, differs } = progress;
  const doubt = { id, barrier, isSettled: false, endSentTick: null };
  Object.assign(progress, beginProgress(barrier, answeredTick), { differs, doubt });
}

/**
 * Returns the `endsDoubt` field for the next append. The field is set once a follower with a stale
 * store has the barrier entry and may count towards majorities again.
 */
export function endStaleField(
  { log }: RaftState,
  { ticks }: LeaderState,
  { doubt, match }: Progress,
): { readonly endsDoubt?: number } {
  if (doubt === null || match < doubt.barrier) return {};
  if (!doubt.isSettled && log.commit < doubt.barrier) return {};
  doubt.endSentTick ??= ticks;
  return { endsDoubt: doubt.id };
}
