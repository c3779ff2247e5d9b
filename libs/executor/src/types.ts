/**
 * The protocol between the DC (or, without quorum, this node's own policy-engine) and an executor.
 * Carried by NATS request/reply on `executor.<node>` and, on the same node, by gRPC. Source:
 * decision "Authority".
 */
import type { Authority, BootId, NodeName, ResourceId, SessionId, WallMs } from "@quorate/core";
import type { FailureCause, ReloadSupport } from "@quorate/ocf";

export interface AgentName {
  /** One of ocf, systemd, lsb, service or stonith. */
  readonly class: string;
  readonly provider: string | null;
  readonly type: string;
}

/** One action for a resource agent to perform. */
export interface Operation {
  /** `<transition>:<action>:<target rc>:<dc session>`. Links the result to its action. */
  readonly transitionKey: string;
  readonly resource: ResourceId;
  readonly agent: AgentName;
  /**
   * One of start, stop, monitor, promote, demote, notify, migrate_to, migrate_from, reload,
   * reload-agent, meta-data or validate-all.
   */
  readonly task: string;
  /**
   * Greater than 0 for a recurring monitor, and 0 for an operation that runs once, such as a probe.
   */
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly targetRc: number;
  /** Instance parameters, passed to the agent as OCF_RESKEY_<name>. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Meta attributes, passed as OCF_RESKEY_CRM_meta_<name> with `-` replaced by `_`. */
  readonly meta: Readonly<Record<string, string>>;
}

/**
 * The outcome of one run. `status` is done (rc is the agent's exit code), timeout (the agent was
 * killed), error (it could not be run), cancelled, or lost (the executor died during the run).
 */
export interface OperationResult {
  readonly operation: Operation;
  /** Numbers the runs on this node, starting at 1. A higher id is a newer run. */
  readonly callId: number;
  readonly status: "done" | "timeout" | "error" | "cancelled" | "lost";
  /**
   * The OCF exit code. If `status` is not "done", the code is 1, or 192 if the agent was never run.
   */
  readonly rc: number;
  /** The agent's `ocf-exit-reason:` text, or the executor's explanation. At most 512 characters. */
  readonly exitReason: string;
  readonly startedAtMs: WallMs;
  /** When this operation's exit code last changed. */
  readonly rcChangedAtMs: WallMs;
  readonly execMs: number;
  readonly queueMs: number;
  /** Set if the operation left the resource active, and its agent can reload. */
  readonly reload?: ReloadSupport;
  /**
   * The agent's report of the file system that it has mounted, or has begun to mount. A cancelled
   * start has only found it, and asks for its grant (disk-grants.ts).
   */
  readonly disk?: string;
  /** The number on that file system, which a start has synced. 0 if it has none. */
  readonly diskNumber?: number;
  /** Why a start or promotion has failed, if that is known. See start-failures.ts. */
  readonly cause?: FailureCause;
}

/** The requests that only the node's own policy-engine may send. */
export type LocalRequest =
  /** Stops, demotes or monitors a local resource while the node has no quorum. */
  | { readonly kind: "executeLocal"; readonly operation: Operation }
  /**
   * One step of a restart in place, while the node has no quorum: see restart-permits.ts. A step
   * that can never be allowed is published as cancelled.
   */
  | { readonly kind: "restartLocal"; readonly operation: Operation }
  /** Stops all resources, because a fencing has isolated this boot: see isolation-stops.ts. */
  | { readonly kind: "stopIsolated"; readonly bootId: BootId }
  /** Publishes the unacknowledged results, failures, activations and steps of restarts again. */
  | { readonly kind: "repeatResults" };

export type ExecutorRequest =
  /**
   * A DC takes control of the executor. The executor stores the DC's authority (term and view), and
   * from then on refuses requests with an older authority.
   */
  | {
      readonly kind: "claim";
      readonly authority: Authority;
      readonly dc: NodeName;
      /** The digest of the history in the log. If absent, the reply has the whole history. */
      readonly loggedDigest?: string;
    }
  /**
   * Runs an operation. The DC numbers its commands consecutively, starting at 1 each time it takes
   * control of the executor.
   */
  | {
      readonly kind: "execute";
      readonly authority: Authority;
      readonly session: SessionId;
      readonly sequence: number;
      /**
       * The operation must start within this time after the command arrives. Otherwise it ends as
       * `cancelled`.
       */
      readonly budgetMs: number;
      readonly operation: Operation;
    }
  /** Stop a recurring operation. */
  | {
      readonly kind: "cancel";
      readonly authority: Authority;
      readonly session: SessionId;
      readonly sequence: number;
      readonly resource: ResourceId;
      readonly task: string;
      readonly intervalMs: number;
    }
  /** Forget the history of a resource (after `delete` or cleanup). */
  | {
      readonly kind: "forget";
      readonly authority: Authority;
      readonly session: SessionId;
      readonly sequence: number;
      readonly resource: ResourceId;
    }
  /** Confirms that the results up to this sequence number are committed to the log. */
  | {
      readonly kind: "acknowledge";
      readonly authority: Authority;
      readonly session: SessionId;
      readonly reportSequence: number;
    }
  | LocalRequest
  /**
   * Calls the monitors of these operations, and changes nothing: see looks.ts. It is never refused,
   * but no look begins without quorum. With an interval, the resource's own recurring monitor is
   * called if it has one.
   */
  | { readonly kind: "look"; readonly operations: readonly Operation[] }
  /**
   * Prepares the node to leave the cluster cleanly: no further operation starts. The executor
   * replies once it has recorded the request on disk and no operation is running.
   */
  | { readonly kind: "close"; readonly authority: Authority; readonly session: SessionId };

export type RefusalReason =
  | "stale-authority"
  | "wrong-session"
  | "out-of-order"
  | "no-quorum"
  | "not-claimed"
  | "closed"
  | "overloaded"
  | "fenced"
  | "invalid";

export interface LookAnswer
  extends Pick<Operation, "transitionKey" | "resource">, Pick<OperationResult, "disk"> {
  /** Null if the agent has timed out, was killed or could not be run. */
  readonly rc: number | null;
  readonly execMs: number;
}

export type ExecutorReply =
  /** Has the looks of the request that have ended. The caller asks again for the others. */
  | { readonly kind: "looked"; readonly answers: readonly LookAnswer[] }
  | {
      readonly kind: "claimed";
      readonly node: NodeName;
      readonly bootId: BootId;
      readonly session: SessionId;
      readonly authority: Authority;
      /** The last result per resource, task and interval, showing what is active on the node. */
      readonly history: readonly OperationResult[];
      /** Operations running or queued now; their results follow as reports. */
      readonly inFlight: readonly Operation[];
      /** The claim's digest, if the executor's history has the same. `history` is then empty. */
      readonly loggedDigest?: string;
    }
  /**
   * The command was accepted, now or earlier. `sequence` is the highest sequence number accepted so
   * far.
   */
  | { readonly kind: "accepted"; readonly sequence: number }
  /**
   * A refusal. `authority` is the newest term and view that the executor has accepted, and
   * `expected` is the sequence number that it expects next.
   */
  | {
      readonly kind: "refused";
      readonly reason: RefusalReason;
      readonly authority: Authority;
      readonly session: SessionId;
      readonly expected: number;
      readonly message: string;
    };

/** Results sent to the DC on `policy.<dc>`. Resent every 500 ms until acknowledged. */
export interface ExecutorReport {
  readonly node: NodeName;
  readonly bootId: BootId;
  readonly session: SessionId;
  readonly authority: Authority;
  /** Sequence number of the last entry in `results`. Results are numbered from 1 per session. */
  readonly sequence: number;
  readonly results: readonly OperationResult[];
}

/** The agent and parameters that identify a copy of a resource. */
export type Definition = Pick<Operation, "agent" | "parameters">;

export interface HeldDefinition extends Definition {
  /**
   * - `found`: it was started, or a probe found it running.
   * - `possible`: its start or probe has failed.
   * - `rejected`: the agent refused to start it.
   * - `former`: its stop has failed, after the copy had stopped under a later definition.
   */
  readonly state: "found" | "possible" | "rejected" | "former";
}

/** The definition that was last found running comes first. */
export type Held = readonly HeldDefinition[];
