/**
 * The leader's logic: proposals, log replication, commits, the lease and leadership transfer.
 * Inputs only update state. `replicate` runs once at the end of each step and sends each follower
 * what it is missing, so a batch of proposals needs as few messages as possible. The cost of a step
 * does not depend on the log's length. Sources: Raft paper 5.3 and 5.4.2, Ongaro's thesis 3.10 and
 * 6.2, etcd-io/raft.
 */
import { type NodeName, assert } from "@quorate/core";
import { endStaleField, checkStaleReply } from "./stale-store.ts";
import { isVoter, newProgress, peersOf, quorumOf } from "./members.ts";
import { type Progress, accepted, hasInFlight, refused, sendable, sent } from "./progress.ts";
import { answerReads } from "./read-index.ts";
import { probeLogStart, dropSnapshot, needsSnapshot, sendSnapshot } from "./send-snapshot.ts";
import { type LeaderState, type RaftState, becomeFollower } from "./state.ts";
import type { Entry, Message } from "./types.ts";

/**
 * Becomes leader and appends an empty entry, because entries of older terms can commit only
 * together with an entry of the current term.
 */
export function becomeLeader(state: RaftState): LeaderState {
  const { log } = state;
  const followers = new Map(peersOf(state).map((peer) => [peer, newProgress(state, 0)]));
  const roleState: LeaderState = {
    role: "leader",
    ticks: 0,
    heartbeatDue: false,
    heartbeatTick: 0,
    followers,
    transfer: null,
    snapshot: null,
    reads: new Map(),
  };
  state.roleState = roleState;
  log.append(state.term, new Uint8Array(0));
  return roleState;
}

/**
 * Appends proposals to the log. Rejects them if this node is not the leader, or if a leadership
 * transfer is in progress (so that the transfer's target can catch up).
 */
export function propose(state: RaftState, data: readonly Uint8Array[]): void {
  const { roleState } = state;
  if (roleState.role !== "leader" || roleState.transfer !== null) {
    for (const one of data) state.rejected.push(one);
    return;
  }
  for (const one of data) {
    assert(one.length > 0, "empty proposal: empty entries are reserved for the leader");
    state.log.append(state.term, one);
  }
}

/**
 * Starts a leadership transfer to `to`, replacing any transfer to another node. Ignored unless this
 * node leads and `to` is another voter whose store is not stale.
 */
export function beginTransfer(state: RaftState, to: NodeName): void {
  const { roleState, config } = state;
  const isUseless = to === config.node || !isVoter(state, to);
  if (
    roleState.role !== "leader" ||
    isUseless ||
    roleState.followers.get(to)?.doubt !== null ||
    roleState.transfer?.to === to
  )
    return;
  roleState.transfer = {
    to,
    endTick: roleState.ticks + config.electionTicks,
    timeoutNowSent: false,
  };
}

/**
 * Schedules heartbeats, times out a transfer, and runs check-quorum (after the first full election
 * timeout). A late tick sends a heartbeat, so that short stalls do not add up to a long silence.
 */
export function tickLeader(state: RaftState, roleState: LeaderState, isLate: boolean): void {
  const { electionTicks, heartbeatTicks } = state.config;
  roleState.ticks += 1;
  const idleTicks = Math.max(heartbeatTicks, Math.floor(electionTicks / 4));
  const sinceLast = roleState.ticks - roleState.heartbeatTick;
  if (isLate || sinceLast >= (isIdle(state, roleState) ? idleTicks : heartbeatTicks)) {
    roleState.heartbeatDue = true;
    roleState.heartbeatTick = roleState.ticks;
  }
  if (roleState.transfer !== null && roleState.ticks >= roleState.transfer.endTick)
    roleState.transfer = null;
  if (roleState.ticks >= electionTicks && !leaseHeld(state, roleState))
    becomeFollower(state, state.term, null);
}

/**
 * True if all followers are up to date and no read or transfer is pending, so heartbeats can slow
 * down.
 */
function isIdle({ log }: RaftState, { followers, reads, transfer }: LeaderState): boolean {
  const asks = [...reads.values()].some((waiting) => waiting.length > 0);
  if (transfer !== null || asks) return false;
  return [...followers.values()].every(
    ({ match, commitSent, doubt, differs }) =>
      match === log.lastIndex && commitSent === log.commit && doubt === null && !differs,
  );
}

export function isQuiescent(state: RaftState): boolean {
  const { roleState } = state;
  if (roleState.role !== "leader" || !isIdle(state, roleState)) return false;
  return [...roleState.followers.keys()].every((node) => isUpToDate(state, node));
}

/** True if a majority has answered a message sent less than `electionTicks` ago. */
export function leaseHeld(state: RaftState, roleState: LeaderState): boolean {
  return roleState.ticks - answeredByMajority(state, roleState) < state.config.electionTicks;
}

/** Returns the latest tick of this term whose messages a majority has answered. */
function answeredByMajority(state: RaftState, roleState: LeaderState): number {
  return reachedByMajority(state, roleState, roleState.ticks, (progress) => progress.answeredTick);
}

export function isUpToDate({ roleState, log, config }: RaftState, node: NodeName): boolean {
  const progress = roleState.role === "leader" ? roleState.followers.get(node) : undefined;
  if (roleState.role !== "leader" || progress === undefined || progress.match === 0) return false;
  if (progress.doubt !== null) return false;
  const isResponsive = roleState.ticks - progress.answeredTick < config.electionTicks;
  return isResponsive && log.lastIndex - progress.match <= config.inFlightMax;
}

/**
 * Handles a follower's reply to an append. Any reply in this term, even a rejection, shows that the
 * follower accepted this leader when the append was sent.
 */
export function receiveAppendReply(
  state: RaftState,
  roleState: LeaderState,
  message: Extract<Message, { kind: "appendReply" }>,
): void {
  const progress = roleState.followers.get(message.from);
  if (
    progress === undefined ||
    message.index > state.log.lastIndex ||
    message.round > roleState.ticks
  )
    return;
  if (!checkStaleReply(state, progress, message)) return;
  progress.answeredTick = Math.max(progress.answeredTick, message.round);
  if (message.accepted) accepted(progress, message.index);
  else refused(progress, message.index);
  // After each rejection, `next` moves back twice as far. Do not let it move into the compacted
  // part of the log if the follower's log reaches at least to the end of that part.
  const { start } = state.log;
  if (message.index >= start.index) progress.next = Math.max(progress.next, start.index + 1);
}

/**
 * If this leader is no longer a voter, transfers leadership to the voter with the highest match
 * index. Runs again if that transfer times out.
 */
function transferIfRemoved(state: RaftState, roleState: LeaderState): void {
  if (isVoter(state, state.config.node) || roleState.transfer !== null) return;
  const { followers } = roleState;
  const voters = [...followers].filter(([node, { doubt }]) => isVoter(state, node) && !doubt);
  const [best] = voters.toSorted(([, a], [, b]) => b.match - a.match);
  if (best !== undefined) beginTransfer(state, best[0]);
}

/**
 * Runs at the end of a step: advances the commit index, then sends each follower what it is
 * missing.
 */
export function replicate(state: RaftState, roleState: LeaderState): void {
  transferIfRemoved(state, roleState);
  advanceCommit(state, roleState);
  for (const [to, progress] of roleState.followers) {
    if (needsSnapshot(state, to, progress)) {
      if (roleState.heartbeatDue) probeLogStart(state, roleState, to);
      sendSnapshot(state, roleState, to, progress);
      continue;
    }
    if (progress.differs) sendSnapshot(state, roleState, to, progress);
    else progress.transfer = null;
    const isFree = !hasInFlight(progress);
    const sentEntries = isFree && sendEntries(state, roleState, to, progress);
    const hasNewCommit =
      isFree && progress.state === "replicate" && progress.commitSent < state.log.commit;
    if (!sentEntries && (roleState.heartbeatDue || hasNewCommit))
      sendAppend(state, roleState, to, progress, []);
  }
  dropSnapshot(state, roleState);
  answerReads(state, roleState, answeredByMajority(state, roleState));
  sendTimeoutNow(state, roleState);
  roleState.heartbeatDue = false;
}

/**
 * Advances the commit index. Only entries of the current term commit by counting replicas; older
 * entries commit along with them (Raft paper figure 8). The leader counts itself before its own
 * write is durable; raft.ts explains why that is safe.
 */
function advanceCommit(state: RaftState, roleState: LeaderState): void {
  const { log } = state;
  const index = reachedByMajority(state, roleState, log.lastIndex, (progress) => progress.match);
  if (index > log.commit && log.termAt(index) === state.term) log.commitTo(index);
}

/**
 * Sends entries to a follower until the in-flight limit is reached or no entries are left. Returns
 * true if any entries were sent.
 */
function sendEntries(
  state: RaftState,
  roleState: LeaderState,
  to: NodeName,
  progress: Progress,
): boolean {
  const { log, config } = state;
  let any = false;
  for (;;) {
    const countMax = sendable(progress, config.inFlightMax);
    if (countMax === 0 || progress.next > log.lastIndex) return any;
    sendAppend(
      state,
      roleState,
      to,
      progress,
      log.read(progress.next, { countMax, bytesMax: config.appendBytesMax }),
    );
    any = true;
  }
}

function sendAppend(
  state: RaftState,
  roleState: LeaderState,
  to: NodeName,
  progress: Progress,
  entries: readonly Entry[],
): void {
  const { config, term, log } = state;
  const prevIndex = progress.next - 1;
  const prevTerm = log.termAt(prevIndex);
  assert(prevTerm !== null, `${to} would be sent entries beyond the end of the log (${prevIndex})`);
  const { commit } = log;
  const round = roleState.ticks;
  const fields = { prevIndex, prevTerm, entries, commit, round };
  const end = endStaleField(state, roleState, progress);
  state.messages.push({ kind: "append", from: config.node, to, term, ...fields, ...end });
  sent(progress, entries.length, commit);
}

/** Sends `timeoutNow` to the transfer target once it has the whole log. */
function sendTimeoutNow(
  state: RaftState,
  { transfer, followers, heartbeatDue }: LeaderState,
): void {
  if (transfer === null || (transfer.timeoutNowSent && !heartbeatDue)) return;
  if (followers.get(transfer.to)?.match !== state.log.lastIndex) return;
  transfer.timeoutNowSent = true;
  state.messages.push({
    kind: "timeoutNow",
    from: state.config.node,
    to: transfer.to,
    term: state.term,
  });
}

/**
 * Returns the greatest value (a log index or a tick) that a majority of voters has reached. `own`
 * is this node's value. Members with a stale store are not counted.
 */
function reachedByMajority(
  state: RaftState,
  { followers }: LeaderState,
  own: number,
  valueOf: (progress: Progress) => number,
): number {
  const values = isVoter(state, state.config.node) ? [own] : [];
  for (const [node, progress] of followers) {
    if (isVoter(state, node) && progress.doubt === null) values.push(valueOf(progress));
  }
  values.sort((a, b) => b - a);
  return values[quorumOf(state) - 1] ?? 0;
}
