/** The facts that a pcs command needs besides the CIB. The caller supplies them. */
import type { Result } from "@quorate/core";
import type { XmlElement } from "@quorate/cib";
import type { InstanceState, NodeFacts } from "@quorate/operations";

export interface PcsAgentParameter {
  readonly name: string;
  readonly required: boolean;
  readonly deprecated: boolean;
  readonly obsoletes: string | null;
  readonly uniqueGroup?: string | null;
}

export interface PcsAgentAction {
  readonly name: string;
  readonly timeoutMs: number | null;
  readonly intervalMs: number | null;
  readonly startDelayMs?: number | null;
  readonly depth: number;
  readonly role: string | null;
}

export type PcsAgent =
  | {
      readonly kind: "known";
      readonly parameters: readonly PcsAgentParameter[];
      readonly actions: readonly PcsAgentAction[];
    }
  | { readonly kind: "absent"; readonly similar: string | null }
  /** This machine has no agents of that kind at all, so it cannot judge the name. */
  | { readonly kind: "unchecked" };

export interface PcsInstance extends InstanceState {
  readonly id: string;
}

export interface PcsState {
  readonly resources: readonly PcsInstance[];
  readonly nodes: readonly NodeFacts[];
  readonly failCounts: readonly {
    readonly resource: string;
    readonly node: string;
    readonly count: number;
  }[];
}

export interface PcsAction {
  /** Start, Stop, Move, Demote and so on. */
  readonly task: string;
  readonly resource: string;
  readonly from: string | null;
  readonly to: string | null;
}

/** The functions may throw to interrupt a step. A step has no effects, so it can be run again. */
export interface PcsWorld {
  /** False if the CIB is a file. */
  readonly isLive: boolean;
  /** False if the wait before this step failed. */
  readonly isSettled: boolean;
  readonly nowMs: number;
  /** Looks up an agent by its full name. */
  agent(name: string): PcsAgent;
  /**
   * Returns the full names of the agents and services with this type, in any letter case. Returns
   * null if this machine has no resource agents.
   */
  agentsOfType(type: string): readonly string[] | null;
  fileText(name: string): string;
  /** Returns the end of an ISO 8601 duration that begins now, or null if it is invalid. */
  endOf(duration: string): number | null;
  state(root: XmlElement): PcsState;
  /** Returns the actions that the cluster would run for this CIB, and the CIB after them. */
  simulate(root: XmlElement): {
    readonly actions: readonly PcsAction[];
    readonly after: XmlElement;
  };
  /** Applies the difference between `from` and `to` to `target`. */
  patch(
    target: XmlElement,
    change: { readonly from: XmlElement; readonly to: XmlElement },
  ): Result<XmlElement, { readonly message: string }>;
}
