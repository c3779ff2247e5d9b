/** Finds the other units that decide whether a resource's unit is stopped, and stays stopped. */
import { unitTypeOf } from "./unit-name.ts";
import type { UnitStatus } from "./unit-status.ts";

/**
 * - `self`: the resource's unit.
 * - `member`: systemd stops it together with the unit, but `systemctl stop` does not wait for it.
 * - `trigger`: a socket, timer or path unit, which would start a stopped service again.
 * - `triggered`: a unit that such a trigger starts, and that keeps running when the trigger stops.
 * - `upholder`: a unit with `Upholds=`, which starts a stopped unit again. It is never stopped.
 */
export type Relation = "self" | "member" | "trigger" | "triggered" | "upholder";

/** The relation of each unit, by name. The resource's unit comes first. */
export type UnitScope = ReadonlyMap<string, Relation>;

/** Automount units are left out: stopping one detaches its file system even if that is in use. */
const TRIGGER_TYPES: ReadonlySet<string> = new Set(["socket", "timer", "path"]);

export function isTrigger(unit: string): boolean {
  return TRIGGER_TYPES.has(unitTypeOf(unit));
}

export function scopeOf(unit: string): UnitScope {
  return new Map([[unit, "self"]]);
}

/**
 * Adds the direct neighbours of the units in `scope`. A member, trigger or triggered unit that is
 * a resource itself (`isResource`) is left to the cluster.
 */
export function widenScope(
  scope: UnitScope,
  statuses: ReadonlyMap<string, UnitStatus>,
  isResource: (unit: string) => boolean,
): UnitScope {
  const wider = new Map(scope);
  const ids = new Set([...statuses.values()].map(({ id }) => id));
  const add = (units: readonly string[], relation: Relation): void => {
    for (const unit of units) if (!wider.has(unit) && !ids.has(unit)) wider.set(unit, relation);
  };
  const unmanaged = (unit: string): boolean => !isResource(unit);
  for (const [unit, status] of statuses) {
    if (scope.get(unit) === "upholder") continue;
    add(status.members.filter(unmanaged), "member");
    add(status.triggeredBy.filter(isTrigger).filter(unmanaged), "trigger");
    if (isTrigger(status.id)) add(status.triggers.filter(unmanaged), "triggered");
    add(status.upheldBy, "upholder");
  }
  return wider;
}
