/** The stored state, inputs and effects of the engine (engine.ts). */
import type { BootId, ClusterEvent, LogIndex, NodeName } from "@quorate/core";
import type { ExecutorReply, ExecutorReport, OperationResult } from "@quorate/executor";
import type { FenceReply } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Entry, HardState, RaftStatus, Snapshot, StoredState } from "@quorate/raft";
import type { StoredIdentity, StoredPromises } from "./store-identity.ts";
import type { Command, ReplicaState } from "@quorate/replica";
import type { Answer, DcEffect, DecisionInBrief } from "./effects.ts";
import type { Packet } from "./packet.ts";
import type { RequestCommand } from "./request-command.ts";

/**
 * Converts commands to and from log entries. The service uses `libs/wire`; the simulator may use
 * any reversible encoding.
 */
export interface CommandCodec {
  /**
   * @throws QuorateError QUORATE_WIRE_INVALID if a field has a value that decoding would reject.
   */
  encode(command: Command): Uint8Array;
  decode(data: Uint8Array): Command;
  /**
   * Like `decode`, but for inspecting an entry without applying it. A codec that tracks applied
   * entries does not count this call.
   */
  peek?(data: Uint8Array): Command;
  /** Encodes the JSON of a state, or a slice of it. */
  encodeStateText(text: string): Uint8Array;
  decodeState(data: Uint8Array): ReplicaState;
}

/** The fence devices that reported a boot of the peer as off while it kept running. */
export interface StoredDistrust {
  readonly bootId: BootId | null;
  readonly devices: readonly string[];
}

export interface EngineStored extends StoredState {
  readonly identity: StoredIdentity;
  readonly snapshot?: Snapshot;
  /**
   * The write counts of this store and its peers (write-counter.ts). Absent if the store was last
   * written by a version that keeps no write counts.
   */
  readonly promises?: StoredPromises;
  /** Absent unless a device has misled this node in two-node mode. */
  readonly distrusted?: StoredDistrust;
  /** See `LocalStore.ledTerm`. Absent: 0. */
  readonly ledTerm?: number;
  /** True if the store's file is a copy, which may be stale. */
  readonly isCopy?: boolean;
}

export type EngineInput =
  | { readonly kind: "tick" }
  | { readonly kind: "packet"; readonly packet: Packet }
  | { readonly kind: "membership"; readonly report: MembershipReport }
  /** This node's membership service has exited or hangs. */
  | { readonly kind: "membershipDown" }
  /** `token` identifies the request that this reply answers. */
  | {
      readonly kind: "executorReply";
      readonly node: NodeName;
      readonly token: number;
      readonly reply: ExecutorReply;
    }
  | { readonly kind: "executorReport"; readonly report: ExecutorReport }
  | { readonly kind: "fenceReply"; readonly reply: FenceReply }
  /** A result from this node's executor, received directly rather than through the log. */
  | { readonly kind: "localResult"; readonly result: OperationResult }
  /** This node's executor has sent every result that a `repeatResults` asked for. */
  | { readonly kind: "localRepeatEnd" }
  | { readonly kind: "scheduled"; readonly token: number; readonly decision: DecisionInBrief }
  /** The scheduler failed or timed out. */
  | { readonly kind: "scheduleFailed"; readonly token: number; readonly why: string }
  | { readonly kind: "request"; readonly requestId: string; readonly command: RequestCommand }
  /**
   * A linearizable read. The engine answers once this node has applied every entry that was
   * committed before the read arrived.
   */
  | { readonly kind: "read"; readonly requestId: string }
  /**
   * Creates a new cluster from this node's store. `clusterUuid` is the new cluster's id, and
   * `cluster` is the name that the user typed as confirmation.
   */
  | {
      readonly kind: "recover";
      readonly requestId: string;
      readonly cluster: string;
      readonly clusterUuid: string;
      readonly by: string;
    }
  /**
   * This process is about to exit. If the node is the leader, it transfers leadership so that the
   * peers need not wait for an election timeout.
   */
  | { readonly kind: "resign" }
  /** Reports that the write requested by a `snapshot` effect has ended. */
  | {
      readonly kind: "snapshotDone";
      readonly index: LogIndex;
      /** False if the snapshot was not written. */ readonly isStored: boolean;
    };

/** Changes to the store that must be written as one atomic batch. */
export interface PersistEffect {
  readonly kind: "persist";
  readonly hardState: HardState | null;
  /** A snapshot that replaces the stored log and snapshot. */
  readonly install: Snapshot | null;
  readonly append: readonly Entry[];
  /** Entries before this index are deleted. */
  readonly forget: LogIndex | null;
  readonly identity: StoredIdentity | null;
  readonly promises: StoredPromises;
  /** Replaces the stored record. Absent: no change. */
  readonly distrusted?: StoredDistrust;
  /** Replaces the stored term. Absent: no change. */
  readonly ledTerm?: number;
}

export type EngineEffect =
  | PersistEffect
  /** Stores a snapshot in the background, replacing the previous snapshot. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot }
  | { readonly kind: "send"; readonly to: NodeName; readonly packet: Packet }
  | { readonly kind: "answer"; readonly answer: Answer }
  | { readonly kind: "events"; readonly events: readonly ClusterEvent[] }
  /** Passes the members of the current view to this node's membership service. */
  | { readonly kind: "seed"; readonly members: readonly NodeName[] }
  /** Passes the current voters and learners to the membership service. */
  | {
      readonly kind: "roster";
      readonly names: readonly NodeName[];
      readonly learners: readonly NodeName[];
    }
  | { readonly kind: "raftStatus"; readonly status: RaftStatus }
  /** This engine has stopped. The caller must create a new engine from the stored state. */
  | { readonly kind: "beginAgain" }
  | Exclude<DcEffect, { readonly kind: "propose" | "transferLeadership" }>;
