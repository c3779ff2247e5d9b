/**
 * What goes into and comes out of the consensus core. Shape after etcd-io/raft: `step` in, `Ready`
 * out. The caller must make `hardState` and `append` durable (fsync) before it sends any of
 * `messages`.
 */
import type { LogIndex, NodeName } from "@quorate/core";

export interface Entry {
  readonly index: LogIndex;
  readonly term: number;
  /** Empty for the entry a new leader commits first. */
  readonly data: Uint8Array;
}

/** A place in the log. Whoever has the entry there has all before it too (log matching). */
export interface LogPosition {
  readonly index: LogIndex;
  readonly term: number;
}

/** The state machine after the entry at this place: it stands for that entry and all before it. */
export interface Snapshot extends LogPosition {
  /** Equal on every member that makes one at this place. Never empty. */
  readonly data: Uint8Array;
}

/** Who belongs to the group, in the order of the configuration. */
export interface Members {
  readonly voters: readonly NodeName[];
  /** They get the log, and decide nothing. */
  readonly learners: readonly NodeName[];
}

/** What must survive a power cut beside the log. */
export interface HardState {
  readonly term: number;
  readonly votedFor: NodeName | null;
  readonly commit: LogIndex;
  /** Number of the doubt that this store is in (doubt.ts). If absent, it is in none. */
  readonly doubt?: number;
}

export type Message = { readonly from: NodeName; readonly to: NodeName; readonly term: number } & (
  | {
      readonly kind: "preVote" | "vote";
      readonly lastIndex: LogIndex;
      readonly lastTerm: number;
      /** leader transfer: ignore the lease */ readonly force: boolean;
      readonly doubt?: number;
    }
  | {
      readonly kind: "preVoteReply" | "voteReply";
      readonly granted: boolean;
      /** Of the sender, here and in other messages: its word does not count. */
      readonly doubt?: number;
    }
  | {
      readonly kind: "append";
      readonly prevIndex: LogIndex;
      readonly prevTerm: number;
      readonly entries: readonly Entry[];
      readonly commit: LogIndex;
      /** tick of the leader's term at which it was sent, echoed: proves the lease */ readonly round: number;
      /** the receiver's word counts again */ readonly endsDoubt?: number;
    }
  | {
      readonly kind: "appendReply";
      readonly accepted: boolean;
      /** last index known equal, or a hint where to go on */ readonly index: LogIndex;
      readonly round: number;
      readonly doubt?: number;
    }
  | { readonly kind: "timeoutNow" }
  /**
   * A part of the leader's snapshot, for a follower that needs entries which the log has forgotten.
   */
  | {
      readonly kind: "snapshot";
      /** Place of the snapshot. */
      readonly at: LogPosition;
      /** Of the whole snapshot. */
      readonly size: number;
      readonly checksum: number;
      /** Where in it this part begins. */
      readonly offset: number;
      readonly data: Uint8Array;
      readonly round: number;
      /**
       * It takes the place of what the follower made of the same entries: see `differs` in
       * progress.ts.
       */
      readonly anew?: true;
    }
  /**
   * `held`: so many bytes of it have arrived without a gap. The last part is answered by
   * `appendReply`, but for one with `anew`.
   */
  | {
      readonly kind: "snapshotReply";
      readonly index: LogIndex;
      readonly held: number;
      readonly round: number;
      readonly doubt?: number;
    }
  /** A question for the leader, and its answer: see read-index.ts. */
  | { readonly kind: "read"; readonly id: number }
  | { readonly kind: "readReply"; readonly id: number; readonly index: LogIndex }
);

export type Role = "follower" | "preCandidate" | "candidate" | "leader";

export type Input =
  /** `isPassive`: this member does not campaign, however long it hears no leader. */
  | { readonly kind: "tick"; readonly isPassive?: true }
  | { readonly kind: "message"; readonly message: Message }
  | { readonly kind: "propose"; readonly data: readonly Uint8Array[] }
  /** The failure detector's verdict: this peer is dead. Drops the lease it gives if it leads. */
  | { readonly kind: "peerDead"; readonly node: NodeName }
  /** Campaign now (after `peerDead` for the leader; the caller staggers by rank). */
  | { readonly kind: "campaign" }
  | { readonly kind: "transfer"; readonly to: NodeName }
  /** An entry that changes the members was applied: see members.ts. */
  | { readonly kind: "members"; readonly members: Members }
  /** A durable snapshot has what the entries up to `index` made: the log may forget them. */
  | { readonly kind: "compact"; readonly index: LogIndex }
  /**
   * The answer to `Ready.snapshotWanted`: the state machine after entry `index`, which was applied.
   */
  | { readonly kind: "snapshot"; readonly index: LogIndex; readonly data: Uint8Array }
  /**
   * A leader only: what this member made of the log is not what the others did. It gets the state
   * anew.
   */
  | { readonly kind: "differs"; readonly node: NodeName }
  /** This store may be older than what it promised: see doubt.ts. */
  | { readonly kind: "doubt" }
  /** Answered by `Ready.reads`, or never: the caller asks again. */
  | { readonly kind: "read"; readonly id: number };

/** Whoever has applied the entry `index` has everything that was committed when `id` was asked. */
export interface ReadIndex {
  readonly id: number;
  readonly index: LogIndex;
}

/**
 * Effects of one or more inputs, in the order they must be performed: persist, then send, then
 * apply.
 */
export interface Ready {
  /**
   * Set when it changed. Written with `append` in one atomic batch, so that `commit` never passes
   * the stored log.
   */
  readonly hardState: HardState | null;
  /**
   * Stored first, in place of the whole log and of the snapshot that was there; and the state
   * machine is this before `committed` is applied.
   */
  readonly install: Snapshot | null;
  /** Entries to append; the stored log from `append[0].index` on is replaced by them. */
  readonly append: readonly Entry[];
  readonly messages: readonly Message[];
  /**
   * Newly committed entries in order, each exactly once per life of the process; after `install`
   * those that follow it.
   */
  readonly committed: readonly Entry[];
  /** Stored entries before this one are not needed any more. Need not be durable. */
  readonly forget: LogIndex | null;
  /** A follower needs entries that the log has forgotten: give `snapshot` with the next step. */
  readonly snapshotWanted: boolean;
  readonly reads: readonly ReadIndex[];
  /** Set when role, leader or term changed. */
  readonly status: RaftStatus | null;
  /**
   * Proposals that were not taken (no leader, transfer under way): the caller answers its client.
   */
  readonly rejected: readonly Uint8Array[];
}

export interface RaftStatus {
  readonly role: Role;
  readonly term: number;
  readonly leader: NodeName | null;
  readonly commit: LogIndex;
  /**
   * A leader only: a majority answered what it sent less than `electionTicks` ago. A hint, never a
   * proof.
   */
  readonly leaseHeld: boolean;
  /** This member's word does not count: its store may be an old one. */
  readonly isInDoubt: boolean;
}

export interface RaftConfig {
  readonly node: NodeName;
  /** All voters where the state machine begins. This node is one of them, or a learner. */
  readonly voters: readonly NodeName[];
  /** Default: none. */
  readonly learners?: readonly NodeName[];
  /** Ticks without a leader before a campaign: drawn from [electionTicks, 2 * electionTicks). */
  readonly electionTicks: number;
  /**
   * Ticks between heartbeats of a leader; < electionTicks / 2. While every follower has everything,
   * a quarter of `electionTicks` if that is longer.
   */
  readonly heartbeatTicks: number;
  /** Bytes of entry data in one append message at most (one entry always fits). */
  readonly appendBytesMax: number;
  /** Entries sent and not yet acknowledged per follower at most. */
  readonly inFlightMax: number;
}

/** What is read from disk at start. */
export interface StoredState {
  readonly hardState: HardState;
  /** Without a gap, and from index 1 on, or from one that the snapshot holds or ends before. */
  readonly entries: readonly Entry[];
  /** Where the state machine begins; absent: at the very beginning. */
  readonly snapshot?: LogPosition;
}
