/**
 * The state of one Raft member, with helpers to become a follower and restart the election timer.
 * Role-specific state lives in `roleState`, so it is discarded on every role change.
 */
import { type LogIndex, type NodeName, type Prng, assert } from "@quorate/core";
import type { RaftLog } from "./log.ts";
import type { Progress } from "./progress.ts";
import type { LogPosition, Members, Message, RaftConfig, ReadIndex, Snapshot } from "./types.ts";

export interface FollowerState {
  readonly role: "follower";
  readonly leader: NodeName | null;
  /** True if the leader has not been declared dead since its last message. */
  trusted: boolean;
}

export interface Vote {
  readonly granted: boolean;
  /**
   * Set if the voter's store is stale: the id of that stale period (stale-store.ts). Null if the
   * vote counts normally.
   */
  readonly doubt: number | null;
}

export interface CandidateState {
  readonly role: "preCandidate" | "candidate";
  readonly votes: Map<NodeName, Vote>;
}

export interface LeaderState {
  readonly role: "leader";
  /** Ticks since this node won the election for this term. Sent in messages as `round`. */
  ticks: number;
  heartbeatDue: boolean;
  /** Tick of the last heartbeat. */
  heartbeatTick: number;
  readonly followers: Map<NodeName, Progress>;
  transfer: Transfer | null;
  /** The snapshot being sent to followers; null while none needs it. */
  snapshot: OutgoingSnapshot | null;
  /** Pending read requests by member, oldest first. */
  readonly reads: Map<NodeName, readonly ReadRequest[]>;
}

export interface Transfer {
  readonly to: NodeName;
  /** The leader tick at which the transfer is abandoned. */
  readonly endTick: number;
  /**
   * True once the `timeoutNow` message was sent. The message is then repeated with each heartbeat.
   */
  timeoutNowSent: boolean;
}

export interface OutgoingSnapshot {
  readonly at: LogPosition;
  readonly data: Uint8Array;
  readonly checksum: number;
}

export interface ReadRequest {
  readonly id: number;
  /** The leader tick at which the request arrived. */
  readonly tick: number;
}

/**
 * A partly received snapshot. It is kept in memory only, so after a restart the leader sends it
 * from the beginning.
 */
export interface IncomingSnapshot {
  readonly at: LogPosition;
  readonly size: number;
  readonly checksum: number;
  readonly parts: Uint8Array[];
  held: number;
}

export interface RaftState {
  readonly config: RaftConfig;
  members: Members;
  /** True if the group has two members, and either may become the sole voter (sole-voter.ts). */
  isPair: boolean;
  readonly prng: Prng;
  readonly log: RaftLog;
  term: number;
  votedFor: NodeName | null;
  /**
   * Set while this node's store is stale: the id of that stale period (stale-store.ts). Otherwise
   * null.
   */
  doubt: number | null;
  roleState: FollowerState | CandidateState | LeaderState;
  /** Non-leaders only: ticks since the last leader message, granted vote or campaign start. */
  elapsedTicks: number;
  /** Non-leaders only: the node campaigns when `elapsedTicks` reaches this value. */
  timeoutTicks: number;
  /** Non-leaders only: the snapshot being received. */
  incoming: IncomingSnapshot | null;
  /** The last acknowledgement sent to a leader; null after a rejection. */
  lastAck: { readonly term: number; readonly round: number; readonly index: LogIndex } | null;
  /** `install` and the fields below it collect the effects for the next Ready. */
  install: Snapshot | null;
  snapshotWanted: boolean;
  hasCompacted: boolean;
  messages: Message[];
  rejected: Uint8Array[];
  reads: ReadIndex[];
  rival: NodeName | null;
}

export function currentLeader(state: RaftState): NodeName | null {
  const { roleState } = state;
  if (roleState.role === "leader") return state.config.node;
  return roleState.role === "follower" ? roleState.leader : null;
}

/**
 * Becomes a follower of `leader` (null if unknown) in `term`. The vote is cleared only if the term
 * increases.
 */
export function becomeFollower(state: RaftState, term: number, leader: NodeName | null): void {
  assert(term >= state.term, `term would go back from ${state.term} to ${term}`);
  if (term > state.term) {
    state.term = term;
    state.votedFor = null;
  }
  state.roleState = { role: "follower", leader, trusted: leader !== null };
  restartElectionTimer(state);
}

export function restartElectionTimer(state: RaftState): void {
  const { electionTicks } = state.config;
  state.elapsedTicks = 0;
  state.timeoutTicks = electionTicks + state.prng.below(electionTicks);
}
