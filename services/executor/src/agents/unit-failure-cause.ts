/** Asks systemd about the file systems of a unit whose start has failed. */
import { type FailureCause, type UnitStatus, storageUnitsOf, unitFailureCause } from "@quorate/ocf";

type Show = (units: readonly string[]) => Promise<ReadonlyMap<string, UnitStatus>>;

/** A service requires a mount, and that may require the mounts above it. */
const DEPTH_MAX = 8;

export async function findUnitFailureCause(
  unit: UnitStatus,
  show: Show,
): Promise<FailureCause | null> {
  const seen = new Map([[unit.id, unit]]);
  for (let depth = 0; depth < DEPTH_MAX; depth += 1) {
    const wanted = new Set([...seen.values()].flatMap(storageUnitsOf)).difference(seen);
    if (wanted.size === 0) break;
    const found = await show([...wanted]).catch(() => null);
    // An fsck may have failed, so this node is not tried again
    if (found === null) return "timeout";
    for (const [name, status] of found) seen.set(name, status);
  }
  return unitFailureCause([...seen.values()]);
}
