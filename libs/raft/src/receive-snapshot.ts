/**
 * The follower's side of send-snapshot.ts: collects the parts, verifies them and installs the
 * snapshot.
 */
import { crc32 } from "./checksum.ts";
import { staleField } from "./stale-store.ts";
import { answerAppend, followSender } from "./follower.ts";
import type { IncomingSnapshot, RaftState } from "./state.ts";
import type { Message } from "./types.ts";

type Part = Extract<Message, { kind: "snapshot" }>;

export function receiveSnapshot(state: RaftState, part: Part): void {
  followSender(state, part.from);
  const { log } = state;
  const { at } = part;
  const isHeld = log.holds(at);
  if (isHeld && part.anew !== true) {
    state.incoming = null;
    log.commitTo(at.index);
    return answerAppend(state, part, { accepted: true, index: at.index });
  }
  // The received snapshot is older than this node's own, so the log could not continue from it.
  // Acknowledge the snapshot without installing it. If the state still diverges, the next
  // comparison of state digests will detect that.
  if (isHeld && at.index < log.start.index) return answerPart(state, part, part.size);
  const incoming = resumeOrRestart(state.incoming, part);
  state.incoming = incoming;
  if (part.offset === incoming.held) {
    incoming.parts.push(part.data);
    incoming.held += part.data.length;
  }
  if (incoming.held < part.size) return answerPart(state, part, incoming.held);
  state.incoming = null;
  const data = joined(incoming);
  if (data.length !== part.size || crc32(data) !== part.checksum) return answerPart(state, part, 0);
  log.restart(at);
  state.install = { ...at, data };
  if (part.anew === true) return answerPart(state, part, part.size);
  answerAppend(state, part, { accepted: true, index: at.index });
}

/**
 * Resumes the transfer if the part belongs to the same snapshot. Snapshots at one log position are
 * identical on all members, so a new leader can send the rest.
 */
function resumeOrRestart(
  incoming: IncomingSnapshot | null,
  { at, size, checksum }: Part,
): IncomingSnapshot {
  const isSame =
    incoming !== null &&
    incoming.at.index === at.index &&
    incoming.at.term === at.term &&
    incoming.size === size &&
    incoming.checksum === checksum;
  return isSame ? incoming : { at, size, checksum, parts: [], held: 0 };
}

function joined({ parts, held }: IncomingSnapshot): Uint8Array {
  const data = new Uint8Array(held);
  let at = 0;
  for (const part of parts) {
    data.set(part, at);
    at += part.length;
  }
  return data;
}

function answerPart(state: RaftState, { from: to, at, round }: Part, held: number): void {
  const { config, term, messages } = state;
  messages.push({
    kind: "snapshotReply",
    from: config.node,
    to,
    term,
    index: at.index,
    held,
    round,
    ...staleField(state),
  });
}
