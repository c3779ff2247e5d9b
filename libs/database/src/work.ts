/** The plan of a database run, which the DC carries out step by step (ADR 0056). */
import type { NodeName, ResourceId } from "@quorate/core";

export interface PlannedStep {
  readonly node: NodeName;
  /** Selects the code that the node's helper runs. */
  readonly action: string;
  /** The activity for display, such as "copying the data from node1". */
  readonly text: string;
  /** The index of the step with which a run resumes that has halted in this one. */
  readonly resumeFrom: number;
  /** If true, the cluster keeps the database's instance off this node during the step. */
  readonly stopsCopy: boolean;
  readonly timeoutMs: number;
}

export interface Work {
  /** The primitive. It need not exist yet. */
  readonly database: ResourceId;
  /** The subcommand, such as "create". */
  readonly verb: string;
  /** The values that the steps need, as JSON. */
  readonly job: string;
  /** The run halts while one of these nodes is down. */
  readonly needs: readonly NodeName[];
  readonly steps: readonly PlannedStep[];
  /** The steps that an abort runs. */
  readonly undo: readonly PlannedStep[];
}
