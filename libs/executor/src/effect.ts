/** Inputs and effects of the executor core. The loop passes in one input at a time. */
import type { Authority, NodeName, ResourceId, SessionId } from "@quorate/core";
import type { FailureCause, ReloadSupport } from "@quorate/ocf";
import type {
  ExecutorReply,
  ExecutorReport,
  ExecutorRequest,
  Operation,
  OperationResult,
} from "./types.ts";
import type { WatchTarget } from "./watch-target.ts";

/** A write to the store. `value` is JSON produced by the core; null deletes the key. */
export interface StoredRecord {
  readonly key: string;
  readonly value: string | null;
}

/** How an agent run ended. */
export interface RunOutcome {
  /**
   * - done: the agent exited on its own.
   * - timeout: the agent was killed at its time limit.
   * - error: the agent could not be run, or a signal terminated it.
   */
  readonly status: "done" | "timeout" | "error";
  readonly rc: number;
  readonly exitReason: string;
  readonly reload?: ReloadSupport;
  /** The agent's report of its file system. */
  readonly disk?: string;
  readonly diskNumber?: number;
  readonly cause?: FailureCause;
}

/** `why` says what is wrong with the secret, and never has a part of its value. */
export type SecretReading =
  | { readonly ok: true; readonly value: string }
  | { readonly ok: false; readonly why: string };

export type ExecutorInput =
  /** Always the first input. Triggers recovery from the records passed to the constructor. */
  | { readonly kind: "restored" }
  /**
   * A request. `from` is "local" if it arrived on the node's unix socket, which only the local
   * policy-engine may open. The `reply` effect repeats the request's `token`.
   */
  | {
      readonly kind: "request";
      readonly token: number;
      readonly from: "bus" | "local";
      readonly request: ExecutorRequest;
    }
  /** The agent process has started. `pid` and `startTime` identify it even if the pid is reused. */
  | {
      readonly kind: "spawned";
      readonly callId: number;
      readonly pid: number;
      readonly startTime: string | null;
    }
  /** Answers `readSecrets`, with a reading for each name. */
  | {
      readonly kind: "secretsRead";
      readonly callId: number;
      readonly readings: ReadonlyMap<string, SecretReading>;
    }
  /** The agent was not started, because the last-moment quorum check (`mayBegin`) failed. */
  | { readonly kind: "withheld"; readonly callId: number }
  /**
   * An agent run has ended. `lingering` is true if some of its processes are still alive (SIGKILL
   * can wait for disk I/O). A `gone` input follows when those processes have exited.
   */
  | {
      readonly kind: "ended";
      readonly callId: number;
      readonly outcome: RunOutcome;
      readonly lingering: boolean;
    }
  /**
   * The last remaining process of a run has exited. Sent for a run that ended as `lingering`, and
   * for a run from before an executor restart.
   */
  | { readonly kind: "gone"; readonly callId: number }
  /** A watch has seen something that may be a failure, such as "process 4711 exited". */
  | { readonly kind: "noticed"; readonly resource: ResourceId; readonly event: string }
  /** The disk may have failed. The next monitors write their records, which settles that. */
  | { readonly kind: "diskInDoubt" }
  | { readonly kind: "tick" };

/**
 * Effects are performed in order. A `persist` must reach the disk before any later effect is
 * performed, including effects of later steps. No reply, report or agent start may therefore
 * precede the write that records it.
 */
export type ExecutorEffect =
  | { readonly kind: "persist"; readonly records: readonly StoredRecord[] }
  | { readonly kind: "reply"; readonly token: number; readonly reply: ExecutorReply }
  /**
   * Runs the agent if `mayBegin` still allows it, and kills its process group after
   * `operation.timeoutMs`. The caller then passes in `spawned` (if a process started) and `ended`.
   *
   * - `recordedAs`: the call id by which a `reap` will name this run, if that is not `callId`.
   * - `session`: identifies this executor process.
   * - `authority`: the current DC's term and view, for operations that call another service.
   * - `active`: true if the history shows a start and no later stop. Used by agents that keep no
   *   state.
   * - `watch`: replaces the resource's watch before the agent runs.
   * - `secrets`: values that replace these parameters in the agent's environment, and only there.
   */
  | {
      readonly kind: "spawn";
      readonly callId: number;
      readonly recordedAs?: number;
      readonly session: SessionId;
      readonly authority: Authority;
      readonly operation: Operation;
      readonly active: boolean;
      readonly watch?: readonly WatchTarget[];
      readonly secrets?: Readonly<Record<string, string>>;
    }
  /** A `secretsRead` input follows. */
  | {
      readonly kind: "readSecrets";
      readonly callId: number;
      readonly names: readonly string[];
    }
  | { readonly kind: "unwatch"; readonly resource: ResourceId }
  /** Kills the process group of a run. An `ended` input follows as usual. */
  | { readonly kind: "kill"; readonly callId: number }
  /**
   * Kills any processes left by an agent run of the previous executor process, which `session`
   * identifies. The caller passes in a `gone` input when none remain. `pid` is null if that
   * executor exited before storing the pid; the processes are then found by a marker in their
   * environment.
   */
  | {
      readonly kind: "reap";
      readonly callId: number;
      readonly session: SessionId;
      readonly operation: Operation;
      readonly pid: number | null;
      readonly startTime: string | null;
    }
  /** Kills the looks of earlier executor processes. They have no record, and share `session`. */
  | { readonly kind: "reapLooks"; readonly session: SessionId }
  | { readonly kind: "report"; readonly to: NodeName; readonly report: ExecutorReport }
  /**
   * Publishes a result to subscribers on this node. Emitted for every result, including unchanged
   * monitor results.
   */
  | { readonly kind: "result"; readonly result: OperationResult }
  /** Publishes earlier results again, without logging them. */
  | { readonly kind: "repeat"; readonly results: readonly OperationResult[] }
  /** Tells the subscribers that they have every result of a `repeatResults`. */
  | { readonly kind: "repeatEnd" };

export type SpawnRequest = Extract<ExecutorEffect, { readonly kind: "spawn" }>;
