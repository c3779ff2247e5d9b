/** The results of `simulate`, `explain` and `budget`. The files in proto/ describe each field. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { CibOperation, CibVersion } from "@quorate/wire";

export interface JsonOption {
  /** If true, the result's `json` has all the details that the corresponding command prints. */
  readonly withJson?: boolean;
}

interface WithJson {
  /** Null unless `withJson` was set. */
  readonly json: string | null;
}

/** The changes are applied first, in order. */
export interface SimulateRequest extends JsonOption {
  readonly changes?: readonly CibOperation[];
  readonly failedNodes?: readonly NodeName[];
  readonly stoppedNodes?: readonly NodeName[];
  readonly startedNodes?: readonly NodeName[];
}

export interface Simulation extends WithJson {
  /** The version on which the simulation is based. */
  readonly version: CibVersion;
  readonly fencing: readonly {
    readonly node: NodeName;
    readonly action: string;
    readonly reason: string;
  }[];
  readonly actions: readonly PlannedAction[];
  readonly assignments: readonly Assignment[];
  readonly warnings: readonly string[];
}

export interface PlannedAction {
  readonly task: string;
  readonly resource: ResourceId;
  readonly from: NodeName | null;
  readonly to: NodeName | null;
  readonly blocked: boolean;
  readonly causes: readonly string[];
}

export interface Assignment {
  readonly resource: ResourceId;
  readonly from: readonly NodeName[];
  readonly to: NodeName | null;
  readonly role: string;
  readonly reason: string;
  /** Best first. Empty in a simulation. */
  readonly candidates: readonly Candidate[];
}

export interface Candidate {
  readonly node: NodeName;
  readonly score: number;
  readonly terms: readonly {
    readonly source: string;
    readonly id: string;
    readonly score: number;
    readonly text: string;
  }[];
  /** Why the resource may not run there, or null if it may. */
  readonly excluded: string | null;
}

export interface Explanation extends WithJson {
  readonly answer: "there" | "coming" | "no";
  readonly isAboutPromotion: boolean;
  /** Root cause first. */
  readonly obstacles: readonly string[];
  readonly plan: readonly PlannedAction[];
  readonly assignments: readonly Assignment[];
  /** Each of these changes alone would make the resource run. */
  readonly alternatives: readonly Suggestion[];
  /** If no single change helps, changes that do so together. */
  readonly combination: readonly Suggestion[];
  readonly lines: readonly string[];
}

export interface Suggestion {
  readonly text: string;
  readonly command: string | null;
}

/** The times of a failover if every step takes its whole timeout. */
export interface Budget extends WithJson {
  readonly noticeMs: number;
  readonly fencing: readonly {
    readonly node: NodeName;
    readonly devices: readonly string[];
    readonly maxMs: number;
  }[];
  readonly resources: readonly ResourceBudget[];
  readonly warnings: readonly string[];
}

export interface ResourceBudget {
  readonly resource: ResourceId;
  readonly starts: readonly {
    readonly resource: ResourceId;
    readonly task: string;
    readonly maxMs: number;
  }[];
  /** Null if the resource cannot fail over. */
  readonly maxMs: number | null;
}
