/**
 * Inputs and outputs of the Raft core, modelled on etcd-io/raft: `step` takes inputs and returns a
 * `Ready`. The caller must make `hardState` and `append` durable (fsync) before sending any of
 * `messages`.
 */
import type { LogIndex, NodeName } from "@quorate/core";

export interface Entry {
  readonly index: LogIndex;
  readonly term: number;
  /** Empty for a leader's no-op entries, such as the first entry of its term. */
  readonly data: Uint8Array;
}

/** A position in the log. A member that has this entry also has all earlier ones (log matching). */
export interface LogPosition {
  readonly index: LogIndex;
  readonly term: number;
}

/**
 * The state machine after the entry at this position. It replaces that entry and all earlier ones.
 */
export interface Snapshot extends LogPosition {
  /** Identical on every member that takes a snapshot at this position. Never empty. */
  readonly data: Uint8Array;
}

/** The members of the Raft group, in configuration order. */
export interface Members {
  readonly voters: readonly NodeName[];
  /** Members that receive the log but count towards no majority. */
  readonly learners: readonly NodeName[];
}

/** State that must be durable in addition to the log. */
export interface HardState {
  readonly term: number;
  readonly votedFor: NodeName | null;
  readonly commit: LogIndex;
  /** The stale episode id (stale-store.ts). Absent if the store is not stale. */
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
      /**
       * In any message: the sender's stale episode id. If set, the sender counts towards no
       * majority.
       */
      readonly doubt?: number;
    }
  | {
      readonly kind: "append";
      readonly prevIndex: LogIndex;
      readonly prevTerm: number;
      readonly entries: readonly Entry[];
      readonly commit: LogIndex;
      /** leader tick at send time; the echo renews the lease */ readonly round: number;
      /** ends the receiver's stale episode with this id */ readonly endsDoubt?: number;
    }
  | {
      readonly kind: "appendReply";
      readonly accepted: boolean;
      /** last matching index or, if rejected, where to retry */ readonly index: LogIndex;
      readonly round: number;
      readonly doubt?: number;
    }
  | { readonly kind: "timeoutNow" }
  /** One part of the leader's snapshot, for a follower that needs compacted entries. */
  | {
      readonly kind: "snapshot";
      /** The snapshot's log position. */
      readonly at: LogPosition;
      /** Size of the whole snapshot in bytes. */
      readonly size: number;
      readonly checksum: number;
      /** Byte offset of this part within the snapshot. */
      readonly offset: number;
      readonly data: Uint8Array;
      readonly round: number;
      /**
       * Install even if the follower has these entries, because its state has diverged. See
       * `differs` in progress.ts.
       */
      readonly anew?: true;
    }
  /**
   * `held` is the number of contiguous bytes received. The last part is answered with `appendReply`
   * instead, unless `anew` is set.
   */
  | {
      readonly kind: "snapshotReply";
      readonly index: LogIndex;
      readonly held: number;
      readonly round: number;
      readonly doubt?: number;
    }
  /** A read request to the leader, and its reply; see read-index.ts. */
  | { readonly kind: "read"; readonly id: number }
  | { readonly kind: "readReply"; readonly id: number; readonly index: LogIndex }
);

export type Role = "follower" | "preCandidate" | "candidate" | "leader";

export type Input =
  /** With `isPassive`, the member does not campaign even if its election timer has expired. */
  | { readonly kind: "tick"; readonly isPassive?: true }
  | { readonly kind: "message"; readonly message: Message }
  | { readonly kind: "propose"; readonly data: readonly Uint8Array[] }
  /**
   * The failure detector has declared this peer dead. If the peer is the leader, its lease ends.
   */
  | { readonly kind: "peerDead"; readonly node: NodeName }
  /** Campaign now (after `peerDead` for the leader; the caller staggers by rank). */
  | { readonly kind: "campaign" }
  | { readonly kind: "transfer"; readonly to: NodeName }
  /** A membership change was applied; see members.ts. */
  | { readonly kind: "members"; readonly members: Members }
  /** A durable snapshot covers the entries up to `index`, so the log may discard them. */
  | { readonly kind: "compact"; readonly index: LogIndex }
  /** The response to `Ready.snapshotWanted`: the state machine after applying entry `index`. */
  | { readonly kind: "snapshot"; readonly index: LogIndex; readonly data: Uint8Array }
  /**
   * Leader only: this member's state machine has diverged from the others, so send it a snapshot.
   */
  | { readonly kind: "differs"; readonly node: NodeName }
  /** The local store may be stale; see stale-store.ts. */
  | { readonly kind: "doubt" }
  /**
   * Requests a read index, returned in `Ready.reads`. The request may be lost, so the caller must
   * retry.
   */
  | { readonly kind: "read"; readonly id: number };

/**
 * Once entry `index` is applied, the state includes everything committed before read `id` was
 * requested.
 */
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
   * A snapshot that replaces the stored log and snapshot. Store it first, and load it into the
   * state machine before applying `committed`.
   */
  readonly install: Snapshot | null;
  /** Entries to append; the stored log from `append[0].index` on is replaced by them. */
  readonly append: readonly Entry[];
  readonly messages: readonly Message[];
  /**
   * Newly committed entries in order, each returned once per process incarnation. With `install`,
   * these are the entries after the snapshot.
   */
  readonly committed: readonly Entry[];
  /** Stored entries before this index may be deleted. The deletion need not be durable. */
  readonly forget: LogIndex | null;
  /** A follower needs a snapshot. Pass a `snapshot` input in the next step. */
  readonly snapshotWanted: boolean;
  readonly reads: readonly ReadIndex[];
  /** Set if the role, leader, term or stale status changed. */
  readonly status: RaftStatus | null;
  /**
   * Proposals rejected because this node is not the leader or is transferring leadership. The
   * caller answers its clients.
   */
  readonly rejected: readonly Uint8Array[];
}

export interface RaftStatus {
  readonly role: Role;
  readonly term: number;
  readonly leader: NodeName | null;
  readonly commit: LogIndex;
  /**
   * Leader only: a majority answered a message sent less than `electionTicks` ago. This is a hint;
   * safety must not depend on it.
   */
  readonly leaseHeld: boolean;
  /** True if the member may have a stale store. Its votes and acknowledgements are not counted. */
  readonly hasStaleStore: boolean;
}

export interface RaftConfig {
  readonly node: NodeName;
  /**
   * The voters at the log position where the state machine starts. This node is one of them, or a
   * learner.
   */
  readonly voters: readonly NodeName[];
  /** Default: none. */
  readonly learners?: readonly NodeName[];
  /** Ticks without a leader before a campaign: drawn from [electionTicks, 2 * electionTicks). */
  readonly electionTicks: number;
  /**
   * Ticks between leader heartbeats; must be below electionTicks / 2. While all followers are up to
   * date, the interval is at least a quarter of `electionTicks`.
   */
  readonly heartbeatTicks: number;
  /** Maximum bytes of entry data in one append. A single larger entry is still sent. */
  readonly appendBytesMax: number;
  /** Maximum number of unacknowledged entries per follower. */
  readonly inFlightMax: number;
}

/** The state loaded from disk at startup. */
export interface StoredState {
  readonly hardState: HardState;
  /** Contiguous entries that start at index 1, or at most one past the snapshot's index. */
  readonly entries: readonly Entry[];
  /** Position of the stored snapshot. Absent if there is none. */
  readonly snapshot?: LogPosition;
}
