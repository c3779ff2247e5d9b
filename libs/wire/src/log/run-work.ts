/** Converts the work of a database run to and from protobuf. */
import type { PlannedStep, RunWork, Work } from "@quorate/replica";
import type { RunWorkProto, WorkProto } from "../gen/quorate/policy/v1/rolling.ts";
import { count32, fieldsOf, milliseconds, present } from "../wire-field.ts";

const inStep = fieldsOf("PlannedStep");

export function workToProto({ database, verb, job, needs, steps, undo }: Work): WorkProto {
  return { database, verb, job, needs, steps: steps.map(checked), undo: undo.map(checked) };
}

function checked(step: PlannedStep): PlannedStep {
  return {
    ...step,
    resumeFrom: count32(step.resumeFrom, inStep("resume_from")),
    timeoutMs: milliseconds(step.timeoutMs, inStep("timeout_ms")),
  };
}

/** Leaves out the job, which only the nodes' helpers may read. */
export function runWorkToProto(work: RunWork): RunWorkProto {
  const { at, isUndoing: undoing, isForced: forced, helper, results, resultCount } = work;
  const plan = workToProto({ ...work, job: "" });
  return { plan, at, undoing, forced, helper, results, resultCount };
}

export function runWorkFromProto({ plan, undoing, forced, ...rest }: RunWorkProto): RunWork {
  return {
    ...present(plan, fieldsOf("RunWork")("plan")),
    ...rest,
    isUndoing: undoing,
    isForced: forced,
    helper: rest.helper ?? null,
  };
}
