/**
 * Reads that miss nothing which was acknowledged before they began. The leader answers a question
 * with its commit index, once a majority has answered something that it sent after the question
 * came: until then another leader may have committed more. Whoever asked reads when it has applied
 * that entry. A question that is lost, or comes to nobody who leads, is not answered. Source:
 * Ongaro's thesis 6.4.
 */
import type { NodeName } from "@quorate/core";
import type { Leading, RaftState } from "./state.ts";
import type { Message } from "./types.ts";

/** Questions of one node that may wait; who asks more often is answered for the older ones. */
const WAITING_MAX = 16;

/** `read` input. */
export function askToRead({ standing, config, messages, term }: RaftState, id: number): void {
  if (standing.role === "leader") take(standing, config.node, id);
  else if (standing.role === "follower" && standing.leader !== null) {
    messages.push({ kind: "read", from: config.node, to: standing.leader, term, id });
  }
}

export function receiveRead(
  standing: Leading,
  { from, id }: Extract<Message, { kind: "read" }>,
): void {
  take(standing, from, id);
}

/**
 * The questions before are kept: on a slow network they are answered later than they are asked
 * again, and the newest alone would never be.
 */
function take({ reads, ticks }: Leading, node: NodeName, id: number): void {
  const waiting = reads.get(node) ?? [];
  if (waiting.length < WAITING_MAX) reads.set(node, [...waiting, { id, tick: ticks }]);
}

/**
 * End of a step. `answeredTick`: something that was sent at this tick of the term is answered by a
 * majority. A new leader knows what is committed only when an entry of its own term is.
 */
export function answerReads(state: RaftState, { reads }: Leading, answeredTick: number): void {
  const { log, term, config } = state;
  if (log.termAt(log.commit) !== term) return;
  const index = log.commit;
  for (const [node, waiting] of reads) {
    const later = waiting.filter(({ tick }) => tick >= answeredTick);
    const answered = waiting.findLast(({ tick }) => tick < answeredTick);
    if (answered === undefined) continue;
    reads.set(node, later);
    const { id } = answered; // it answers those before, too
    if (node === config.node) state.reads.push({ id, index });
    else state.messages.push({ kind: "readReply", from: config.node, to: node, term, id, index });
  }
}
