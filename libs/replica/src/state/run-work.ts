/**
 * The work of a database run: steps that a command has planned, and that the nodes' helpers carry
 * out in order (ADR 0056).
 */
import type { LogIndex, NodeName, ResourceId } from "@quorate/core";

export interface PlannedStep {
  readonly node: NodeName;
  /** Selects the code that the node's helper runs. */
  readonly action: string;
  /** The activity for display. */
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
  /** The values that the steps need. Empty in the API, and after the run has ended. */
  readonly job: string;
  /** The run halts while one of these nodes is down. */
  readonly needs: readonly NodeName[];
  readonly steps: readonly PlannedStep[];
  /** The steps that an abort runs. */
  readonly undo: readonly PlannedStep[];
}

export interface StepResult {
  readonly node: NodeName;
  readonly text: string;
}

export interface RunWork extends Work {
  /** The index of the current step, in `undo` if `isUndoing`. */
  readonly at: number;
  readonly isUndoing: boolean;
  /** If true, an undo step is skipped if it fails, or if its node is down. */
  readonly isForced: boolean;
  /** The helper that was allowed to begin, until its node reports that it has ended. */
  readonly helper: { readonly task: LogIndex; readonly node: NodeName } | null;
  /** The latest results of finished steps, oldest first. */
  readonly results: readonly StepResult[];
  /** Also counts the results that were dropped. */
  readonly resultCount: number;
}

/** The DC's decision to go to the step `at`. */
export interface WorkMove {
  readonly at: number;
  /** Names the undo step that is skipped. */
  readonly skipped: StepResult | null;
}

export const WORK_LIMITS = {
  steps: 512,
  jobLength: 65_536,
  textLength: 500,
  factsLength: 65_536,
} as const;

const TIMEOUT_MS_MAX = 30 * 86_400_000;
const WORD = /^[a-z-]{1,64}$/;
const DATABASE = /^[\p{L}_][\p{L}\p{N}_.-]{0,127}$/u;

/** Returns the step at `at`, or null after the last one. */
export function stepAt(work: RunWork, at: number = work.at): PlannedStep | null {
  return (work.isUndoing ? work.undo : work.steps)[at] ?? null;
}

/** Returns the nodes that must be up for the steps, which includes those that carry them out. */
export function neededNodes({ needs, steps }: Work): readonly NodeName[] {
  return [...new Set([...needs, ...steps.map(({ node }) => node)])];
}

export function nodesOfWork(work: Work): readonly NodeName[] {
  return [...new Set([...neededNodes(work), ...work.undo.map(({ node }) => node)])];
}

/** Returns the reason why the work is malformed or too large, or null. */
export function flawOfWork({ database, verb, job, steps, undo }: Work): string | null {
  if (!DATABASE.test(database)) return "the database must be named by a resource id";
  if (!WORD.test(verb)) return "the verb must consist of lowercase letters and -";
  if (job.length > WORK_LIMITS.jobLength)
    return `the job has ${job.length} characters, but at most ${WORK_LIMITS.jobLength} are allowed`;
  if (steps.length === 0 || steps.length + undo.length > WORK_LIMITS.steps)
    return `a run needs between 1 and ${WORK_LIMITS.steps} steps`;
  for (const [at, step] of steps.entries()) {
    const { resumeFrom } = step;
    const isInRange = Number.isInteger(resumeFrom) && resumeFrom >= 0 && resumeFrom <= at;
    const flaw = isInRange ? flawOfStep(step) : "must resume from itself or an earlier step";
    if (flaw !== null) return `step ${at} ${flaw}`;
  }
  for (const [at, step] of undo.entries()) {
    const flaw = flawOfStep(step);
    if (flaw !== null) return `undo step ${at} ${flaw}`;
  }
  return null;
}

function flawOfStep({ action, text, timeoutMs }: PlannedStep): string | null {
  if (!WORD.test(action)) return "needs an action of lowercase letters and -";
  if (text === "" || text.length > WORK_LIMITS.textLength)
    return `needs a text of up to ${WORK_LIMITS.textLength} characters`;
  const isInRange = timeoutMs >= 1_000 && timeoutMs <= TIMEOUT_MS_MAX;
  return isInRange ? null : "needs a timeout between a second and 30 days";
}
