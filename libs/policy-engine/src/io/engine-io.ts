/** What the policy-engine's pure machine (engine.ts) is made with, takes and gives. */
import type { ClusterEvent, LogIndex, NodeName } from "@quorate/core";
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
 * How commands become log entries: `libs/wire` in the service, anything reversible in the
 * simulator.
 */
export interface CommandCodec {
  /** @throws QuorateError QUORATE_WIRE_INVALID for a field that no reader would take. */
  encode(command: Command): Uint8Array;
  decode(data: Uint8Array): Command;
  /** For who keeps account of the entries that are decoded: the same, of what may never be one. */
  peek?(data: Uint8Array): Command;
  encodeState(state: ReplicaState): Uint8Array;
  decodeState(data: Uint8Array): ReplicaState;
}

export interface EngineStored extends StoredState {
  readonly identity: StoredIdentity;
  readonly snapshot?: Snapshot;
  /** Absent: nothing was promised since a version that keeps no account. */
  readonly promises?: StoredPromises;
  /** This is a copy of the store, and may be old. */
  readonly isCopy?: boolean;
}

export type EngineInput =
  | { readonly kind: "tick" }
  | { readonly kind: "packet"; readonly packet: Packet }
  | { readonly kind: "membership"; readonly report: MembershipReport }
  /** `token`: of the request it answers. */
  | {
      readonly kind: "executorReply";
      readonly node: NodeName;
      readonly token: number;
      readonly reply: ExecutorReply;
    }
  | { readonly kind: "executorReport"; readonly report: ExecutorReport }
  | { readonly kind: "fenceReply"; readonly reply: FenceReply }
  /** A result of this node's own executor, seen directly. */
  | { readonly kind: "localResult"; readonly result: OperationResult }
  | { readonly kind: "scheduled"; readonly token: number; readonly decision: DecisionInBrief }
  /** The scheduler gave no decision: it failed, or took too long. */
  | { readonly kind: "scheduleFailed"; readonly token: number; readonly why: string }
  | { readonly kind: "request"; readonly requestId: string; readonly command: RequestCommand }
  /** Answered when this node has everything that the cluster had acknowledged by now. */
  | { readonly kind: "read"; readonly requestId: string }
  /**
   * Makes a new cluster of this node's store. `clusterUuid`: a new one; `cluster`: the name as it
   * was typed.
   */
  | {
      readonly kind: "recover";
      readonly requestId: string;
      readonly cluster: string;
      readonly clusterUuid: string;
      readonly by: string;
    }
  /**
   * This program is about to end: another node is to lead, so that nobody has to miss this one
   * first.
   */
  | { readonly kind: "resign" }
  /** The answer to effect `snapshot`. */
  | {
      readonly kind: "snapshotDone";
      readonly index: LogIndex;
      /** It is durable. */ readonly isStored: boolean;
    };

/** One atomic batch. */
export interface PersistEffect {
  readonly kind: "persist";
  readonly hardState: HardState | null;
  /** In place of the log and the snapshot that are there. */
  readonly install: Snapshot | null;
  readonly append: readonly Entry[];
  /** Entries before this one go. */
  readonly forget: LogIndex | null;
  readonly identity: StoredIdentity | null;
  readonly promises: StoredPromises;
}

export type EngineEffect =
  | PersistEffect
  /** To be stored while all else goes on, in place of an older one. */
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot }
  | { readonly kind: "send"; readonly to: NodeName; readonly packet: Packet }
  | { readonly kind: "answer"; readonly answer: Answer }
  | { readonly kind: "events"; readonly events: readonly ClusterEvent[] }
  /** Members of the live view, for this node's membership service. */
  | { readonly kind: "seed"; readonly members: readonly NodeName[] }
  /** Who votes has become known, for membership. */
  | {
      readonly kind: "roster";
      readonly names: readonly NodeName[];
      readonly learners: readonly NodeName[];
    }
  | { readonly kind: "raftStatus"; readonly status: RaftStatus }
  /** This engine is over: another one is to begin with what is stored now. */
  | { readonly kind: "beginAgain" }
  | Exclude<DcEffect, { readonly kind: "propose" | "transferLeadership" }>;
