/** Says what the result of one operation proves about the copy on its node. */
import { type OperationResult, changesState, isProbe } from "@quorate/executor";

/** `active` leaves the role as it is, and `none` changes nothing at all. */
export type Evidence = "stopped" | "unpromoted" | "active" | "promoted" | "none";

const NOT_RUNNING = 7;
const NEVER_RUN = 192;
const RUNNING: ReadonlySet<number> = new Set([0, 190]);
const PROMOTED: ReadonlySet<number> = new Set([8, 9, 191]);
/** "Invalid parameter", "not installed" and "not configured": the agent has not looked. */
const CANNOT_LOOK: ReadonlySet<number> = new Set([2, 5, 6]);

export function evidenceOf(result: OperationResult): Evidence {
  const { operation, status, rc } = result;
  const { task, intervalMs, agent, meta } = operation;
  if (status === "cancelled" || agent.class === "stonith") return "none";
  if (isProbe(operation)) return evidenceOfProbe(rc);
  if (intervalMs > 0) return task === "monitor" ? evidenceOfMonitor(rc) : "none";
  const hasSucceeded = status === "done" && rc === 0;
  if (task === "stop" && (hasSucceeded || meta["on_fail"] === "ignore")) return "stopped";
  if (!changesState(task) || (status === "error" && rc === NEVER_RUN)) return "none";
  if (task === "demote" && hasSucceeded) return "unpromoted";
  return task === "promote" ? "promoted" : "active";
}

export function evidenceOfProbe(rc: number): Evidence {
  if (rc === NOT_RUNNING) return "stopped";
  if (CANNOT_LOOK.has(rc)) return "none";
  if (PROMOTED.has(rc)) return "promoted";
  return RUNNING.has(rc) ? "unpromoted" : "active";
}

/** A recurring monitor ends nothing: a crashed resource may have left something for its stop. */
export function evidenceOfMonitor(rc: number): Evidence {
  if (PROMOTED.has(rc)) return "promoted";
  return RUNNING.has(rc) ? "active" : "none";
}
