/**
 * The state of one member, and the two things that every part does with it: follow, and restart the
 * election timer. What only makes sense in one role lives in `standing`, so that it ends with the
 * role.
 */
import { type LogIndex, type NodeName, type Prng, assert } from "@quorate/core";
import type { RaftLog } from "./log.ts";
import type { Progress } from "./progress.ts";
import type { LogPosition, Members, Message, RaftConfig, ReadIndex, Snapshot } from "./types.ts";

export interface Following {
  readonly role: "follower";
  readonly leader: NodeName | null;
  /** The leader was heard and not declared dead since. */
  trusted: boolean;
}

export interface Vote {
  readonly granted: boolean;
  /** Of the voter (doubt.ts); null: its vote counts like any other. */
  readonly doubt: number | null;
}

export interface Campaigning {
  readonly role: "preCandidate" | "candidate";
  readonly votes: Map<NodeName, Vote>;
}

export interface Leading {
  readonly role: "leader";
  /** Ticks since this term's election was won; sent as `round`. */
  ticks: number;
  heartbeatDue: boolean;
  /** Tick of the last heartbeat. */
  heartbeatTick: number;
  readonly followers: Map<NodeName, Progress>;
  transfer: Transfer | null;
  /** For followers that need what the log has forgotten; null while none does. */
  snapshot: OutgoingSnapshot | null;
  /** The last one of each member that was not answered yet. */
  readonly reads: Map<NodeName, readonly ReadRequest[]>;
}

export interface Transfer {
  readonly to: NodeName;
  /** In ticks of the leader's term: given up from here on. */
  readonly endTick: number;
  /** `timeoutNow` was sent; heartbeats repeat it. */
  told: boolean;
}

export interface OutgoingSnapshot {
  readonly at: LogPosition;
  readonly data: Uint8Array;
  readonly checksum: number;
}

export interface ReadRequest {
  readonly id: number;
  /** Tick of the leader's term at which it came. */
  readonly tick: number;
}

/** What has arrived of a snapshot. Lost with the process: the leader is told, and begins again. */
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
  readonly prng: Prng;
  readonly log: RaftLog;
  term: number;
  votedFor: NodeName | null;
  /** Number of the doubt that this store is in; null: its word counts. */
  doubt: number | null;
  standing: Following | Campaigning | Leading;
  /** Not leading: ticks since the leader was heard, a vote given or a campaign begun. */
  elapsedTicks: number;
  /** Not leading: `elapsedTicks` at which this node campaigns. */
  timeoutTicks: number;
  /** Not leading: what has arrived of a snapshot. */
  incoming: IncomingSnapshot | null;
  /** What this node answered last to entries of a leader that it accepted. */
  told: { readonly term: number; readonly round: number; readonly index: LogIndex } | null;
  /** Effects since the last Ready, from here on. */
  install: Snapshot | null;
  snapshotWanted: boolean;
  hasForgotten: boolean;
  messages: Message[];
  rejected: Uint8Array[];
  reads: ReadIndex[];
}

export function currentLeader(state: RaftState): NodeName | null {
  const { standing } = state;
  if (standing.role === "leader") return state.config.node;
  return standing.role === "follower" ? standing.leader : null;
}

/** Follows `leader` in `term`, or waits for one. The vote of a term lasts as long as the term. */
export function follow(state: RaftState, term: number, leader: NodeName | null): void {
  assert(term >= state.term, `term would go back from ${state.term} to ${term}`);
  if (term > state.term) {
    state.term = term;
    state.votedFor = null;
  }
  state.standing = { role: "follower", leader, trusted: leader !== null };
  restartElectionTimer(state);
}

export function restartElectionTimer(state: RaftState): void {
  const { electionTicks } = state.config;
  state.elapsedTicks = 0;
  state.timeoutTicks = electionTicks + state.prng.below(electionTicks);
}
