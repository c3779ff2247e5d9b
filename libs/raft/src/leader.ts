/**
 * The leader's logic: proposals, log replication, commits, the lease and leadership transfer.
 * Inputs only update state. `replicate` runs once at the end of each step and sends each follower
 * what it is missing, so a batch of proposals needs as few messages as possible. The cost of a step
 * does not depend on the log's length. Sources: Raft paper 5.3 and 5.4.2, Ongaro's thesis 3.10 and
 * 6.2, etcd-io/raft.
 */
import { type NodeName, assert } from "@quorate/core";
import { endOf, heed } from "./doubt.ts";
import { isVoter, newProgress, peersOf, quorumOf } from "./members.ts";
import { type Progress, accepted, isAwaited, refused, sendable, sent } from "./progress.ts";
import { answerReads } from "./read-index.ts";
import { askForStart, dropSnapshot, needsSnapshot, sendSnapshot } from "./send-snapshot.ts";
import { type Leading, type RaftState, follow } from "./state.ts";
import type { Entry, Message } from "./types.ts";

/**
 * Becomes leader and appends an empty entry, because entries of older terms can commit only
 * together with one of the current term.
 */
export function lead(state: RaftState): Leading {
  const { log } = state;
  const followers = new Map(peersOf(state).map((peer) => [peer, newProgress(state, 0)]));
  const standing: Leading = {
    role: "leader",
    ticks: 0,
    heartbeatDue: false,
    heartbeatTick: 0,
    followers,
    transfer: null,
    snapshot: null,
    reads: new Map(),
  };
  state.standing = standing;
  log.append(state.term, new Uint8Array(0));
  return standing;
}

/**
 * Appends proposals to the log. They are rejected on a non-leader, and during a leadership transfer
 * so that the target can catch up.
 */
export function propose(state: RaftState, data: readonly Uint8Array[]): void {
  const { standing } = state;
  if (standing.role !== "leader" || standing.transfer !== null) {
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
  const { standing, config } = state;
  const isUseless = to === config.node || !isVoter(state, to);
  if (
    standing.role !== "leader" ||
    isUseless ||
    standing.followers.get(to)?.doubt !== null ||
    standing.transfer?.to === to
  )
    return;
  standing.transfer = { to, endTick: standing.ticks + config.electionTicks, told: false };
}

/**
 * Schedules heartbeats, times out a transfer, and runs check-quorum (after the first full election
 * timeout).
 */
export function tickLeader(state: RaftState, standing: Leading): void {
  const { electionTicks, heartbeatTicks } = state.config;
  standing.ticks += 1;
  const restTicks = Math.max(heartbeatTicks, Math.floor(electionTicks / 4));
  const sinceLast = standing.ticks - standing.heartbeatTick;
  if (sinceLast >= (isAtRest(state, standing) ? restTicks : heartbeatTicks)) {
    standing.heartbeatDue = true;
    standing.heartbeatTick = standing.ticks;
  }
  if (standing.transfer !== null && standing.ticks >= standing.transfer.endTick)
    standing.transfer = null;
  if (standing.ticks >= electionTicks && !leaseHeld(state, standing))
    follow(state, state.term, null);
}

/**
 * True if all followers are up to date and no read or transfer is pending, so heartbeats can slow
 * down.
 */
function isAtRest({ log }: RaftState, { followers, reads, transfer }: Leading): boolean {
  const asks = [...reads.values()].some((waiting) => waiting.length > 0);
  if (transfer !== null || asks) return false;
  return [...followers.values()].every(
    ({ match, commitTold, doubt, differs }) =>
      match === log.lastIndex && commitTold === log.commit && doubt === null && !differs,
  );
}

/** True if a majority has answered a message sent less than `electionTicks` ago. */
export function leaseHeld(state: RaftState, standing: Leading): boolean {
  return standing.ticks - answeredByMajority(state, standing) < state.config.electionTicks;
}

/** Returns the latest tick of this term whose messages a majority has answered. */
function answeredByMajority(state: RaftState, standing: Leading): number {
  return reachedByMajority(state, standing, standing.ticks, (progress) => progress.answeredTick);
}

export function isUpToDate({ standing, log, config }: RaftState, node: NodeName): boolean {
  const progress = standing.role === "leader" ? standing.followers.get(node) : undefined;
  if (standing.role !== "leader" || progress === undefined || progress.match === 0) return false;
  if (progress.doubt !== null) return false;
  const isHeard = standing.ticks - progress.answeredTick < config.electionTicks;
  return isHeard && log.lastIndex - progress.match <= config.inFlightMax;
}

/**
 * Any reply in this term, even a rejection, shows that the follower accepted this leader when the
 * append was sent.
 */
export function receiveAppendReply(
  state: RaftState,
  standing: Leading,
  message: Extract<Message, { kind: "appendReply" }>,
): void {
  const progress = standing.followers.get(message.from);
  if (
    progress === undefined ||
    message.index > state.log.lastIndex ||
    message.round > standing.ticks
  )
    return;
  if (!heed(state, progress, message)) return;
  progress.answeredTick = Math.max(progress.answeredTick, message.round);
  if (message.accepted) accepted(progress, message.index);
  else refused(progress, message.index);
  // The backoff doubles, but must not enter the compacted part of the log if the follower's log
  // reaches beyond it.
  const { start } = state.log;
  if (message.index >= start.index) progress.next = Math.max(progress.next, start.index + 1);
}

/**
 * If this leader is no longer a voter, transfers leadership to the voter with the highest match
 * index. Runs again if that transfer times out.
 */
function leave(state: RaftState, standing: Leading): void {
  if (isVoter(state, state.config.node) || standing.transfer !== null) return;
  const { followers } = standing;
  const voters = [...followers].filter(([node, { doubt }]) => isVoter(state, node) && !doubt);
  const [best] = voters.toSorted(([, a], [, b]) => b.match - a.match);
  if (best !== undefined) beginTransfer(state, best[0]);
}

/**
 * Runs at the end of a step: advances the commit index, then sends each follower what it is
 * missing.
 */
export function replicate(state: RaftState, standing: Leading): void {
  leave(state, standing);
  advanceCommit(state, standing);
  for (const [to, progress] of standing.followers) {
    if (needsSnapshot(state, to, progress)) {
      if (standing.heartbeatDue) askForStart(state, standing, to);
      sendSnapshot(state, standing, to, progress);
      continue;
    }
    if (progress.differs) sendSnapshot(state, standing, to, progress);
    else progress.transfer = null;
    const isFree = !isAwaited(progress);
    const toldByEntries = isFree && sendEntries(state, standing, to, progress);
    const commitNews =
      isFree && progress.state === "replicate" && progress.commitTold < state.log.commit;
    if (!toldByEntries && (standing.heartbeatDue || commitNews))
      sendAppend(state, standing, to, progress, []);
  }
  dropSnapshot(state, standing);
  answerReads(state, standing, answeredByMajority(state, standing));
  sendTimeoutNow(state, standing);
  standing.heartbeatDue = false;
}

/**
 * Only entries of the current term commit by counting replicas; older ones commit with them (Raft
 * paper figure 8). The leader counts itself before its own write is durable; raft.ts explains why
 * that is safe.
 */
function advanceCommit(state: RaftState, standing: Leading): void {
  const { log } = state;
  const index = reachedByMajority(state, standing, log.lastIndex, (progress) => progress.match);
  if (index > log.commit && log.termAt(index) === state.term) log.commitTo(index);
}

/** Sends entries until the window is full or none are left. Returns true if any were sent. */
function sendEntries(
  state: RaftState,
  standing: Leading,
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
      standing,
      to,
      progress,
      log.read(progress.next, { countMax, bytesMax: config.appendBytesMax }),
    );
    any = true;
  }
}

function sendAppend(
  state: RaftState,
  standing: Leading,
  to: NodeName,
  progress: Progress,
  entries: readonly Entry[],
): void {
  const { config, term, log } = state;
  const prevIndex = progress.next - 1;
  const prevTerm = log.termAt(prevIndex);
  assert(prevTerm !== null, `${to} would be sent entries beyond the end of the log (${prevIndex})`);
  const { commit } = log;
  const round = standing.ticks;
  const place = { prevIndex, prevTerm, entries, commit, round };
  const end = endOf(state, standing, progress);
  state.messages.push({ kind: "append", from: config.node, to, term, ...place, ...end });
  sent(progress, entries.length, commit);
}

/** Sends `timeoutNow` to the transfer target once it has the whole log. */
function sendTimeoutNow(state: RaftState, { transfer, followers, heartbeatDue }: Leading): void {
  if (transfer === null || (transfer.told && !heartbeatDue)) return;
  if (followers.get(transfer.to)?.match !== state.log.lastIndex) return;
  transfer.told = true;
  state.messages.push({
    kind: "timeoutNow",
    from: state.config.node,
    to: transfer.to,
    term: state.term,
  });
}

/**
 * Returns the greatest value that a majority of voters has reached. `own` is this node's value.
 * Stale members are not counted.
 */
function reachedByMajority(
  state: RaftState,
  { followers }: Leading,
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
