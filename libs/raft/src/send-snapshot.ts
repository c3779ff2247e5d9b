/**
 * Sends snapshots to followers that need compacted entries. Each follower gets one part at a time,
 * and an unanswered part is resent. Heartbeats continue during the transfer, and also check whether
 * the follower already has the last compacted entry and so needs no snapshot. Source: Raft paper 7.
 */
import { type LogIndex, type NodeName, assert } from "@quorate/core";
import { crc32 } from "./checksum.ts";
import { checkStaleReply } from "./stale-store.ts";
import { isVoter } from "./members.ts";
import type { Progress } from "./progress.ts";
import type { LeaderState, RaftState } from "./state.ts";
import type { Input, Message } from "./types.ts";

/** A transfer that has stalled for this many election timeouts no longer blocks log compaction. */
const STALL_TIMEOUTS = 10;

/**
 * True if the follower must be sent a snapshot. A learner with an empty log always needs a
 * snapshot, even if the leader has compacted nothing, because the learner may not know the initial
 * state.
 */
export function needsSnapshot(
  state: RaftState,
  node: NodeName,
  { next, match }: Progress,
): boolean {
  if (next <= state.log.start.index) return true;
  return next === 1 && match === 0 && !isVoter(state, node);
}

/** Handles the `snapshot` input, which holds the state machine after entry `index`. */
export function offerSnapshot(
  { log }: RaftState,
  roleState: LeaderState,
  { index, data, checksum = crc32(data) }: Extract<Input, { kind: "snapshot" }>,
): void {
  const term = log.termAt(index);
  const isUsable = index <= log.applied && term !== null && data.length > 0;
  assert(
    isUsable,
    `a snapshot of entry ${index} cannot be sent: the log begins after ${log.start.index}`,
  );
  roleState.snapshot = { at: { index, term }, data, checksum };
}

export function sendSnapshot(
  state: RaftState,
  roleState: LeaderState,
  to: NodeName,
  progress: Progress,
): void {
  const { config, log } = state;
  const { snapshot, ticks } = roleState;
  if (ticks - progress.answeredTick >= config.electionTicks) return; // the follower is unreachable
  if (snapshot === null || snapshot.at.index < log.start.index) {
    state.snapshotWanted = true;
    return;
  }
  const { at, data, checksum } = snapshot;
  if (progress.transfer?.index !== at.index) {
    progress.transfer = { index: at.index, held: 0, sentTick: null, grownTick: ticks };
  }
  const { transfer } = progress;
  if (transfer.sentTick !== null && ticks - transfer.sentTick < config.electionTicks) return;
  transfer.sentTick = ticks;
  const offset = transfer.held;
  state.messages.push({
    kind: "snapshot",
    from: config.node,
    to,
    term: state.term,
    at,
    size: data.length,
    checksum,
    offset,
    data: data.subarray(offset, offset + config.appendBytesMax),
    round: ticks,
    ...(progress.differs ? { anew: true } : {}),
  });
}

/**
 * Sends a heartbeat that checks whether the follower has the last compacted entry. If so, the
 * follower needs no snapshot.
 */
export function probeLogStart(
  { config, term, log, messages }: RaftState,
  { ticks }: LeaderState,
  to: NodeName,
): void {
  const { index: prevIndex, term: prevTerm } = log.start;
  const fields = { prevIndex, prevTerm, entries: [], commit: prevIndex };
  messages.push({ kind: "append", from: config.node, to, term, ...fields, round: ticks });
}

export function receiveSnapshotReply(
  state: RaftState,
  roleState: LeaderState,
  message: Extract<Message, { kind: "snapshotReply" }>,
): void {
  const { from, index, held, round } = message;
  const progress = roleState.followers.get(from);
  if (progress === undefined || round > roleState.ticks) return;
  if (!checkStaleReply(state, progress, message)) return;
  progress.answeredTick = Math.max(progress.answeredTick, round);
  const { transfer } = progress;
  if (transfer === null || transfer.index !== index || round < (transfer.sentTick ?? 0)) return;
  if (held > transfer.held) transfer.grownTick = roleState.ticks;
  transfer.held = held;
  transfer.sentTick = null;
  if (held === roleState.snapshot?.data.length) progress.differs = false;
}

/** Handles the `differs` input: marks the follower as needing a fresh snapshot. */
export function markDiverged({ followers }: LeaderState, node: NodeName): void {
  const progress = followers.get(node);
  if (progress !== undefined) progress.differs = true;
}

/** Releases the outgoing snapshot if no follower needs it any more. Runs at the end of a step. */
export function dropSnapshot(state: RaftState, roleState: LeaderState): void {
  if (roleState.snapshot === null) return;
  const followers = [...roleState.followers];
  const isNeeded = followers.some(
    ([node, progress]) => progress.differs || needsSnapshot(state, node, progress),
  );
  if (!isNeeded) roleState.snapshot = null;
}

/**
 * Returns the highest index up to which the log may be compacted. The entries after a snapshot that
 * is being sent must be kept, or that snapshot would be useless.
 */
export function compactionLimit(
  { config }: RaftState,
  roleState: LeaderState,
  index: LogIndex,
): LogIndex {
  const { snapshot, followers, ticks } = roleState;
  if (snapshot === null) return index;
  const since = ticks - STALL_TIMEOUTS * config.electionTicks;
  const isInProgress = [...followers.values()].some(
    ({ transfer }) => transfer?.index === snapshot.at.index && transfer.grownTick > since,
  );
  return isInProgress ? Math.min(index, snapshot.at.index) : index;
}
