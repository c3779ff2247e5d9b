/** Predicts what the cluster would do after an action. Pure; runs in the analysis thread. */
import type { Cib, CibOperation } from "@quorate/cib";
import { describeSteps, readinessWarnings, simulatedReplica } from "@quorate/policy-engine";
import { type StatusChange, statusCommand } from "./status-changes.ts";

export interface PredictionJob {
  /** The operations that stop resources before `operation` deletes them. */
  readonly stops: readonly CibOperation[];
  readonly sparesUsers?: boolean;
  readonly operation: CibOperation | null;
  readonly statuses: readonly StatusChange[];
  /** The readiness check runs the scheduler once for each node. */
  readonly checksReadiness: boolean;
}

export interface Prediction {
  readonly steps: readonly { readonly task: string; readonly text: string }[];
  readonly warnings: readonly string[];
}

export function predictAction(cib: Cib, nowMs: number, job: PredictionJob): Prediction {
  const { operation, statuses, checksReadiness } = job;
  const { replica, decisions, holdWarnings, apply, settle } = simulatedReplica(cib, nowMs, job);
  const by = "preview";
  if (operation !== null) apply((header) => ({ kind: "cib", ...header, by, operation }));
  for (const status of statuses) apply((header) => statusCommand(status, { ...header, by }));
  settle();
  return {
    steps: decisions.flatMap(describeSteps),
    warnings: [
      ...holdWarnings(),
      ...(checksReadiness ? readinessWarnings(cib, replica.cib, nowMs) : []),
    ],
  };
}
