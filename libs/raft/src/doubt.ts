/**
 * A store may come back that is older than what it promised: from a backup, from a snapshot of a
 * virtual machine, or because a disk was not mounted. It has forgotten votes and entries, and with
 * its word a leader could win that lacks what is committed. The caller finds that out (input
 * `doubt`).
 *
 * A member in doubt goes on with its log, says in every answer that it is in doubt, and is counted
 * by nobody: not for an election, an entry, a lease or a read. There are two ways out of it.
 * - A leader writes an entry after it has heard of the doubt, and commits it without this member.
 *  Who
 *   may have got its forgotten vote, for any newer term, lacks that entry, or would have needed one
 *   of those who took it. When the member has that entry too, its word counts again.
 * - Nobody has a majority without it, for example because all stores are from a backup. Then all
 *  voters
 *   must agree: who wins has the newest log that is left, and no other leader can be there.
 * Who wins an election is in no doubt any more: its own vote was not counted, or all agreed.
 *
 * Each doubt has a number, so that an answer of before, or the end of an earlier doubt, ends none.
 */
import type { NodeName } from "@quorate/core";
import { type Progress, beginProgress } from "./progress.ts";
import { type Leading, type RaftState, follow } from "./state.ts";

const ID_MAX = 2 ** 31;

/** `doubt` input. One that is new makes a new number: what ended the last one does not end it. */
export function beginDoubt(state: RaftState): void {
  state.doubt = 1 + state.prng.below(ID_MAX - 1);
  if (state.standing.role !== "follower") follow(state, state.term, null);
}

/** What an answer says of its sender. */
export function ownDoubt({ doubt }: RaftState): { readonly doubt?: number } {
  return doubt === null ? {} : { doubt };
}

/** An append ends the doubt that it names. */
export function endDoubt(state: RaftState, id: number | undefined): void {
  if (id === state.doubt) state.doubt = null;
}

/** For a leader that all voters agreed on. `doubts`: of those among them that are in doubt. */
export function settleDoubts(
  { log }: RaftState,
  { followers }: Leading,
  doubts: ReadonlyMap<NodeName, number>,
): void {
  const proof = log.lastIndex;
  for (const [node, id] of doubts) {
    const progress = followers.get(node);
    if (progress !== undefined) progress.doubt = { id, proof, isSettled: true, toldTick: null };
  }
}

/**
 * Whether an answer may be used. Its sender may be in doubt all the same, and is not counted then.
 */
export function heed(
  state: RaftState,
  progress: Progress,
  { doubt, round }: { readonly doubt?: number; readonly round: number },
): boolean {
  const known = progress.doubt;
  if (doubt === undefined) {
    if (known === null) return true;
    if (known.toldTick === null || round <= known.toldTick) return false; // said before the doubt
    progress.doubt = null;
    progress.endedDoubt = known.id;
    return true;
  }
  if (doubt === progress.endedDoubt) return false;
  if (known?.id !== doubt) learnOfDoubt(state, progress, doubt);
  return true;
}

/** What was known of its log is not true any more. */
function learnOfDoubt({ log, term }: RaftState, progress: Progress, id: number): void {
  log.append(term, new Uint8Array(0));
  const proof = log.lastIndex;
  const { answeredTick, differs } = progress;
  const doubt = { id, proof, isSettled: false, toldTick: null };
  Object.assign(progress, beginProgress(proof, answeredTick), { differs, doubt });
}

/** What the next append to this follower says of its doubt. */
export function endOf(
  { log }: RaftState,
  { ticks }: Leading,
  { doubt, match }: Progress,
): { readonly endsDoubt?: number } {
  if (doubt === null || match < doubt.proof) return {};
  if (!doubt.isSettled && log.commit < doubt.proof) return {};
  doubt.toldTick ??= ticks;
  return { endsDoubt: doubt.id };
}
