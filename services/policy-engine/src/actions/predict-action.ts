/** Predicts what the cluster would do after an action. Pure; runs in the analysis thread. */
import type { Cib, CibOperation, MoveSpec } from "@quorate/cib";
import type { Switchover } from "@quorate/health";
import {
  changeSwitchovers,
  describeSteps,
  planTransition,
  readinessWarnings,
  simulatedReplica,
  unmovedText,
} from "@quorate/policy-engine";
import { moveOutlook } from "@quorate/scheduler";
import { type StatusChange, statusCommand } from "./status-changes.ts";

export interface PredictionJob {
  /** The operations that stop resources before `operation` deletes them. */
  readonly stops: readonly CibOperation[];
  readonly sparesUsers?: boolean;
  readonly operation: CibOperation | null;
  readonly statuses: readonly StatusChange[];
  /** The readiness check runs the scheduler once for each node. */
  readonly checksReadiness: boolean;
  /** The moves and bans that `operation` stores. Only their switchovers are listed. */
  readonly moves?: readonly MoveSpec[];
}

export interface Prediction {
  readonly steps: readonly { readonly task: string; readonly text: string }[];
  readonly warnings: readonly string[];
  readonly switchovers: readonly Switchover[];
}

export function predictAction(cib: Cib, nowMs: number, job: PredictionJob): Prediction {
  const { operation, statuses, checksReadiness, moves = [] } = job;
  const { replica, decisions, holdWarnings, apply, settle } = simulatedReplica(cib, nowMs, job);
  const by = "preview";
  if (operation !== null) apply((header) => ({ kind: "cib", ...header, by, operation }));
  for (const status of statuses) apply((header) => statusCommand(status, { ...header, by }));
  const switchovers = moves.length > 0 ? changeSwitchovers(cib, replica.cib, nowMs) : [];
  const unmoved = moves.flatMap((move) => unmovedWarning(replica.cib, nowMs, move) ?? []);
  settle();
  return {
    switchovers,
    steps: decisions.flatMap(describeSteps),
    warnings: [
      ...unmoved,
      ...holdWarnings(),
      ...(checksReadiness ? readinessWarnings(cib, replica.cib, nowMs) : []),
    ],
  };
}

function unmovedWarning(cib: Cib, nowMs: number, move: MoveSpec): string | null {
  if (moveOutlook(planTransition(cib, nowMs, "acted"), move).kind !== "refused") return null;
  const [why] = unmovedText(cib, nowMs, move).split("\n");
  return `Cannot move yet: ${why} The constraint would stay, and take effect once that changes`;
}
