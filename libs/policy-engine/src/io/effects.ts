/**
 * The effects that the DC and the no-quorum controller return. The caller performs them in order.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { Decision, ResourceState } from "@quorate/scheduler";
import type { Command, CommandOutcome } from "@quorate/replica";
import type { Refusal } from "@quorate/interlock";
import type { ExecutorRequest, LocalRequest } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import type { OperationAction } from "./action-to-operation.ts";

/** How to look at one resource on one node. The DC chooses by the ledger, when it asks. */
export interface LookCall {
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The call while the node has no holder. */
  readonly probe?: Action;
  /** The call that shows a holder's role. */
  readonly monitor?: Action;
  readonly isUnexpectedPrimary?: true;
}

/** The looks for which some operations of one stack wait. */
export interface LookSet {
  /** The stack's first top-level resource. */
  readonly stack: ResourceId;
  readonly calls: readonly LookCall[];
  readonly before: readonly OperationAction[];
  /** The stops of a planned move. In a recovery they run beside the looks. */
  readonly beforeUnlessRecovering: readonly OperationAction[];
}

/** The part of a scheduler decision that the engine needs. The rest is only for display. */
export type DecisionInBrief = Pick<Decision, "graph" | "assignments" | "actions" | "warnings"> & {
  readonly refusals?: readonly Refusal[];
  readonly held?: readonly ResourceId[];
  readonly postponed?: readonly ResourceId[];
  readonly heldProbes?: readonly OperationAction[];
  readonly cycling?: readonly ResourceId[];
  readonly looks?: readonly LookSet[];
  /** Has at least the unmanaged resources. */
  readonly state?: { readonly resources: readonly Pick<ResourceState, "configId" | "managed">[] };
};

export interface DecisionCause {
  /** The reason for the scheduler run. */
  readonly trigger: string;
  /** True if its only reason is a complete transition. The DC's next run replaces such a run. */
  readonly isConfirmation: boolean;
}

/**
 * The context of a scheduler run on the DC, for the decision history. Scheduler runs on a node
 * without quorum have no such context, and are not recorded.
 */
export interface DecisionAbout extends DecisionCause {
  /** The number that the transition gets if the decision contains any actions. */
  readonly transition: number;
}

export type DcEffect =
  /**
   * With `needsCurrentState`, the proposal is dropped if the log has entries that the replica lacks,
   * because they may contradict it.
   */
  | { readonly kind: "propose"; readonly command: Command; readonly needsCurrentState?: true }
  | ({ readonly kind: "executorRequest" } & OutgoingRequest)
  | { readonly kind: "fenceRequest"; readonly gateway: NodeName; readonly request: FenceRequest }
  /**
   * Run the scheduler off the event loop; the answer comes back as `scheduled` or `scheduleFailed`
   * with the same token.
   */
  | {
      readonly kind: "schedule";
      readonly token: number;
      readonly cib: Cib;
      readonly wallMs: WallMs;
      readonly about?: DecisionAbout;
    }
  /** Sends the request directly to this node's executor. */
  | LocalRequest
  /** Self-fencing: reboots this machine because its resources could not be stopped. */
  | { readonly kind: "rebootMachine"; readonly why: string }
  | { readonly kind: "transferLeadership"; readonly to: NodeName }
  | {
      readonly kind: "log";
      readonly level: "info" | "warn" | "error";
      readonly message: string;
      readonly fields: Readonly<Record<string, string | number>>;
    };

/** Answer to a client's request, by its id. */
export interface Answer {
  readonly requestId: string;
  readonly outcome: CommandOutcome;
}

/** A request to an executor. The reply carries the same `token`, which is never reused. */
export interface OutgoingRequest {
  readonly node: NodeName;
  readonly token: number;
  readonly request: ExecutorRequest;
  readonly timeoutMs: number;
}
