/** Predicts what the cluster would do after an action. Pure; runs in the analysis thread. */
import type { Cib, CibOperation } from "@quorate/cib";
import type { Switchover } from "@quorate/health";
import {
  changeSwitchovers,
  describeSteps,
  readinessWarnings,
  simulatedReplica,
} from "@quorate/policy-engine";
import { type StatusChange, statusCommand } from "./status-changes.ts";

export interface PredictionJob {
  /** The operations that stop resources before `operation` deletes them. */
  readonly stops: readonly CibOperation[];
  readonly sparesUsers?: boolean;
  readonly operation: CibOperation | null;
  readonly statuses: readonly StatusChange[];
  /** The readiness check runs the scheduler once for each node. */
  readonly checksReadiness: boolean;
  /** Only the switchovers of a move or a ban are listed. */
  readonly isMove?: boolean;
}

export interface Prediction {
  readonly steps: readonly { readonly task: string; readonly text: string }[];
  readonly warnings: readonly string[];
  readonly switchovers: readonly Switchover[];
}

export function predictAction(cib: Cib, nowMs: number, job: PredictionJob): Prediction {
  const { operation, statuses, checksReadiness } = job;
  const { replica, decisions, holdWarnings, apply, settle } = simulatedReplica(cib, nowMs, job);
  const by = "preview";
  if (operation !== null) apply((header) => ({ kind: "cib", ...header, by, operation }));
  for (const status of statuses) apply((header) => statusCommand(status, { ...header, by }));
  const switchovers = job.isMove === true ? changeSwitchovers(cib, replica.cib, nowMs) : [];
  settle();
  return {
    switchovers,
    steps: decisions.flatMap(describeSteps),
    warnings: [
      ...holdWarnings(),
      ...(checksReadiness ? readinessWarnings(cib, replica.cib, nowMs) : []),
    ],
  };
}
