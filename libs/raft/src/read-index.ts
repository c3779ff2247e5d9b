/**
 * Linearizable reads (ReadIndex). The leader answers a read request with its commit index, but only
 * after a majority has answered a message sent after the request arrived; until then, another
 * leader may have committed more. The requester reads once it has applied that index. A request
 * that is lost or reaches a non-leader gets no answer. Source: Ongaro's thesis 6.4.
 */
import type { NodeName } from "@quorate/core";
import type { LeaderState, RaftState } from "./state.ts";
import type { Message } from "./types.ts";

/** Maximum number of pending read requests per node. Further requests are dropped. */
const WAITING_MAX = 16;

/** Handles the `read` input. */
export function requestReadIndex(
  { roleState, config, messages, term }: RaftState,
  id: number,
): void {
  if (roleState.role === "leader") enqueueRead(roleState, config.node, id);
  else if (roleState.role === "follower" && roleState.leader !== null) {
    messages.push({ kind: "read", from: config.node, to: roleState.leader, term, id });
  }
}

export function receiveRead(
  roleState: LeaderState,
  { from, id }: Extract<Message, { kind: "read" }>,
): void {
  enqueueRead(roleState, from, id);
}

/**
 * Queues a read request and keeps the node's earlier requests. On a slow network retries can arrive
 * faster than answers, so keeping only the newest request would starve the reader.
 */
function enqueueRead({ reads, ticks }: LeaderState, node: NodeName, id: number): void {
  const waiting = reads.get(node) ?? [];
  if (waiting.length < WAITING_MAX) reads.set(node, [...waiting, { id, tick: ticks }]);
}

/**
 * Answers the read requests that a majority has confirmed; runs at the end of a step.
 * `answeredTick` is the latest tick whose messages a majority has answered. A new leader answers
 * nothing until it has committed an entry of its own term, since only then does it know the commit
 * index.
 */
export function answerReads(state: RaftState, { reads }: LeaderState, answeredTick: number): void {
  const { log, term, config } = state;
  if (log.termAt(log.commit) !== term) return;
  const index = log.commit;
  for (const [node, waiting] of reads) {
    const later = waiting.filter(({ tick }) => tick >= answeredTick);
    const answered = waiting.findLast(({ tick }) => tick < answeredTick);
    if (answered === undefined) continue;
    reads.set(node, later);
    const { id } = answered; // this also answers the earlier requests
    if (node === config.node) state.reads.push({ id, index });
    else state.messages.push({ kind: "readReply", from: config.node, to: node, term, id, index });
  }
}
