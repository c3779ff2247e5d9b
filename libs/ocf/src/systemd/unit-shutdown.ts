/**
 * Finds the units whose stop would wait for the node to leave, which in turn waits for that stop.
 * Source: `job_is_runnable` in systemd's job.c. A stop job waits for the stop jobs of the units in
 * its `Before=`. A unit without a job does not pass the order on.
 */
import type { UnitStatus } from "./unit-status.ts";

/** This unit has a job while the machine shuts down. It is a start job, which delays no stop. */
export const SHUTDOWN_TARGET = "shutdown.target";
/** This unit has a job while the node leaves, at shutdown or because Quorate is stopped. */
export const LEAVE_UNIT = "quorate-leave.service";
/** The stop of these units ends only when the node has left. */
const ENDED_BY_LEAVE: ReadonlySet<string> = new Set([LEAVE_UNIT, "quorate-shutdown.service"]);

export type StopOrder =
  | { readonly kind: "free" | "after-leave" }
  /** The answer depends on these units, which are not in the given statuses. */
  | { readonly kind: "unknown"; readonly units: readonly string[] };

export function stopOrderOf(
  unit: UnitStatus,
  statuses: ReadonlyMap<string, UnitStatus>,
): StopOrder {
  const awaited = new Set(unit.before);
  const unknown: string[] = [];
  for (const name of awaited) {
    const status = statuses.get(name);
    if (status === undefined) unknown.push(name);
    if (status === undefined || status.job === null || name === SHUTDOWN_TARGET) continue;
    if (ENDED_BY_LEAVE.has(name)) return { kind: "after-leave" };
    for (const next of status.before) awaited.add(next);
  }
  return unknown.length === 0 ? { kind: "free" } : { kind: "unknown", units: unknown };
}
