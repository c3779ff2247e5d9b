/**
 * Finds out why the start of a unit has failed. A mount unit requires its device and its fsck, and
 * stays inactive if either fails. Source: systemd.mount(5), systemd-fsck@.service(8).
 */
import type { FailureCause } from "../failure-cause.ts";
import { unitTypeOf } from "./unit-name.ts";
import type { UnitStatus } from "./unit-status.ts";

/** Returns the units that may have kept this one from being started, for lack of a file system. */
export function storageUnitsOf({ id, activity, result, wants }: UnitStatus): readonly string[] {
  if (activity === "running" || (result !== "" && result !== "success")) return [];
  const types = unitTypeOf(id) === "mount" ? ["mount", "device"] : ["mount"];
  return wants.filter((unit) => types.includes(unitTypeOf(unit)) || isFsck(unit));
}

/**
 * Takes the failed unit, and all that `storageUnitsOf` leads to. Returns null if none explains it.
 */
export function unitFailureCause(units: readonly UnitStatus[]): FailureCause | null {
  if (units.some(({ id, activeState }) => isFsck(id) && activeState === "failed")) return "refusal";
  if (units.some(({ result }) => result === "timeout")) return "timeout";
  return units.some(isAbsentDevice) ? "disk" : null;
}

function isFsck(unit: string): boolean {
  return unit.startsWith("systemd-fsck@");
}

function isAbsentDevice({ id, activity }: UnitStatus): boolean {
  return unitTypeOf(id) === "device" && activity !== "running";
}
