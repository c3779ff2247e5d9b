/** Builds the list of steps of a run. */
import type { NodeName } from "@quorate/core";
import type { PlannedStep, Work } from "@quorate/replica";
import type { Job } from "../job.ts";

export type Plan =
  | { readonly kind: "work"; readonly work: Work; readonly notes: readonly string[] }
  | { readonly kind: "refused"; readonly reasons: readonly string[] };

export interface StepDraft {
  readonly node: NodeName;
  readonly action: string;
  readonly text: string;
  /** A run that halts here or later resumes with this step, unless a later one is marked too. */
  readonly isResumePoint?: boolean;
  readonly stopsCopy?: boolean;
  /** Default: `STEP_MS`. */
  readonly timeoutMs?: number;
}

/** More than the steps' own limits for a wait, whose messages name the cause. */
const STEP_MS = 2 * 3_600_000;
/** The time for a step that moves all the data. */
export const COPY_MS: number = 7 * 86_400_000;

export function workOf(
  job: Job,
  parts: {
    readonly needs: readonly NodeName[];
    readonly steps: readonly StepDraft[];
    readonly undo?: readonly StepDraft[];
    readonly notes?: readonly string[];
  },
): Plan {
  const { needs, steps, undo = [], notes = [] } = parts;
  const work = {
    database: job.name,
    verb: job.verb,
    job: JSON.stringify(job),
    needs,
    steps: completed(steps),
    undo: completed(undo),
  };
  return { kind: "work", work, notes };
}

export function refused(reasons: readonly string[]): Plan {
  return { kind: "refused", reasons };
}

function completed(drafts: readonly StepDraft[]): readonly PlannedStep[] {
  let resumeFrom = 0;
  return drafts.map(({ isResumePoint, stopsCopy = false, timeoutMs = STEP_MS, ...step }, at) => {
    if (isResumePoint === true) resumeFrom = at;
    return { ...step, resumeFrom, stopsCopy, timeoutMs };
  });
}
