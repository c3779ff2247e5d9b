/**
 * What the cores of the policy-engine ask the shell (or the simulator) to do. Performed in order.
 */
import type { Cib } from "@quorate/cib";
import type { ClusterEvent, NodeName, WallMs } from "@quorate/core";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { Decision } from "@quorate/scheduler";
import type { Command, CommandOutcome } from "@quorate/replica";
import type { ExecutorRequest, Operation } from "@quorate/executor";

/** What is asked here of a decision; the rest is for people, and stays where it was made. */
export type DecisionInBrief = Pick<Decision, "graph" | "assignments" | "actions" | "warnings">;

/** What a decision of the DC is for; a node that decides alone keeps no history. */
export interface DecisionAbout {
  /** What made the DC schedule. */
  readonly trigger: string;
  /** Number of the transition that will be walked if there is anything to do. */
  readonly transition: number;
}

export type DcEffect =
  | { readonly kind: "propose"; readonly command: Command }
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
  /** Without quorum: this node's executor is told directly. */
  | { readonly kind: "executeLocal"; readonly operation: Operation }
  /** This node ends itself: what runs there cannot be stopped otherwise. */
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

export type EventBatch = readonly ClusterEvent[];

/**
 * A request on its way; `token` comes back with the reply. Tokens of a DC grow and are never used
 * again.
 */
export interface OutgoingRequest {
  readonly node: NodeName;
  readonly token: number;
  readonly request: ExecutorRequest;
  readonly timeoutMs: number;
}
