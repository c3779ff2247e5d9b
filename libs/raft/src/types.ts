/**
 * Inputs and outputs of the Raft core, modelled on etcd-io/raft: `step` takes inputs and returns a
 * `Ready`. The caller must make `hardState` and `append` durable (fsync) before sending any of
 * `messages`.
 */
import type { LogIndex, NodeName } from "@quorate/core";

export interface Entry {
  readonly index: LogIndex;
  readonly term: number;
  /**
   * The entry's payload. It is empty for a leader's no-op entries, such as the first entry of its
   * term.
   */
  readonly data: Uint8Array;
}

/** A position in the log. A member that has this entry also has all earlier ones (log matching). */
export interface LogPosition {
  readonly index: LogIndex;
  readonly term: number;
}

/**
 * The state machine's contents after the entry at this position was applied. A snapshot replaces
 * that entry and all earlier entries.
 */
export interface Snapshot extends LogPosition {
  /**
   * The serialized state. It is never empty, and is identical on every member that takes a snapshot
   * at this position.
   */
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
  /**
   * Set while the store is stale, for example after a restore: the id of that stale period
   * (stale-store.ts).
   */
  readonly doubt?: number;
}

export type Message = { readonly from: NodeName; readonly to: NodeName; readonly term: number } & (
  | {
      readonly kind: "preVote" | "vote";
      readonly lastIndex: LogIndex;
      readonly lastTerm: number;
      /** True for a leadership transfer: the voter ignores the current leader's lease. */
      readonly force: boolean;
      readonly doubt?: number;
    }
  | {
      readonly kind: "preVoteReply" | "voteReply";
      readonly granted: boolean;
      /**
       * Set, here and in other messages, while the sender's store is stale: the id of that stale
       * period. The sender then counts towards no majority.
       */
      readonly doubt?: number;
    }
  | {
      readonly kind: "append";
      readonly prevIndex: LogIndex;
      readonly prevTerm: number;
      readonly entries: readonly Entry[];
      readonly commit: LogIndex;
      /** The leader's tick when it sent the message. Replies echo it, which renews the lease. */
      readonly round: number;
      /** Clears the receiver's stale-store mark, if the mark has this id. */
      readonly endsDoubt?: number;
    }
  | {
      readonly kind: "appendReply";
      readonly accepted: boolean;
      /** If accepted, the last matching index. If rejected, the index after which to retry. */
      readonly index: LogIndex;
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
       * If set, the follower installs the snapshot even if it has the entries, because its state
       * machine has diverged. See `differs` in progress.ts.
       */
      readonly anew?: true;
    }
  /**
   * Acknowledges a snapshot part. `held` is the number of contiguous bytes received. The last part
   * is answered with `appendReply` instead, unless that part has `anew` set.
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
  /**
   * With `isPassive`, the member does not campaign even if its election timer has expired.
   * `isLate` says that ticks were missed, which the other members have counted.
   */
  | { readonly kind: "tick"; readonly isPassive?: true; readonly isLate?: true }
  | { readonly kind: "message"; readonly message: Message }
  | { readonly kind: "propose"; readonly data: readonly Uint8Array[] }
  /**
   * The failure detector has declared this peer dead. If the peer is the leader, its lease ends.
   */
  | { readonly kind: "peerDead"; readonly node: NodeName }
  /**
   * Starts a campaign at once. The caller sends this input after the leader is declared dead, with
   * a different delay on each node to avoid split votes.
   */
  | { readonly kind: "campaign" }
  | { readonly kind: "transfer"; readonly to: NodeName }
  /** A membership change was applied; see members.ts. */
  | { readonly kind: "members"; readonly members: Members }
  /** A durable snapshot covers the entries up to `index`, so the log may discard them. */
  | { readonly kind: "compact"; readonly index: LogIndex }
  /** The response to `Ready.snapshotWanted`: the state machine after applying entry `index`. */
  | {
      readonly kind: "snapshot";
      readonly index: LogIndex;
      readonly data: Uint8Array;
      /** The `crc32` of the data, if the caller knows it. */
      readonly checksum?: number;
    }
  /**
   * Reports to the leader that the state machine of `node` has diverged, so that the leader sends
   * that node a snapshot.
   */
  | { readonly kind: "differs"; readonly node: NodeName }
  /** Turns the rules for a group of two members on or off; see sole-voter.ts. */
  | { readonly kind: "pair"; readonly isPair: boolean }
  /** Ends this node's leadership or campaign, without a new term. */
  | { readonly kind: "stepDown" }
  /**
   * The other one of two voters is off: append `data` and continue as the sole voter. Ignored
   * unless the log still ends at `after`.
   */
  | {
      readonly kind: "becomeSoleVoter";
      readonly after: LogPosition;
      readonly data: readonly Uint8Array[];
    }
  /**
   * Commits entry `index` if it came from the other one of two voters; see inferred-commit.ts. No
   * earlier unapplied entry may change the members.
   */
  | { readonly kind: "commitReceived"; readonly index: LogIndex }
  /** A peer whose log ends at `peerEnd` has committed its entry `index`. */
  | { readonly kind: "commitLikePeer"; readonly index: LogIndex; readonly peerEnd: LogPosition }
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
   * The new hard state, or null if it is unchanged. Write it with `append` in one atomic batch, so
   * that the stored `commit` never exceeds the stored log.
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
  /**
   * True if a follower needs a snapshot. The caller must then pass a `snapshot` input in the next
   * step.
   */
  readonly snapshotWanted: boolean;
  readonly reads: readonly ReadIndex[];
  /** Set if the role, leader, term or stale status changed. */
  readonly status: RaftStatus | null;
  /**
   * Proposals rejected because this node is not the leader or is transferring leadership. The
   * caller must report the rejection to the clients that made them.
   */
  readonly rejected: readonly Uint8Array[];
  /** Set if this sole voter ignored a leader that it did not elect; see sole-voter.ts. */
  readonly rival?: NodeName;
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
   * The voters as of the stored snapshot, or of the start of the log if there is no snapshot. This
   * node must be a voter or a learner.
   */
  readonly voters: readonly NodeName[];
  /** Members that receive the log but do not vote. By default there are none. */
  readonly learners?: readonly NodeName[];
  /**
   * The minimum election timeout, in ticks. Each actual timeout is drawn at random from
   * [electionTicks, 2 * electionTicks).
   */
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
  /**
   * The stored log, without gaps. The first entry's index is 1 or, if there is a snapshot, at most
   * the snapshot's index plus 1.
   */
  readonly entries: readonly Entry[];
  /** Position of the stored snapshot. Absent if there is none. */
  readonly snapshot?: LogPosition;
}
