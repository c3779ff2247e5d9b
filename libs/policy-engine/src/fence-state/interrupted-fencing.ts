/** A new DC closes the fencings that its predecessor left open, and repeats those still needed. */
import type { FenceRecord } from "@quorate/replica";

/** This text identifies such a record, also for other versions, so it must not change. */
export const DC_CHANGED = "the DC changed before the result arrived";

export function isInterruptedFencing({ outcome, detail }: FenceRecord): boolean {
  return outcome === "unknown" && detail === DC_CHANGED;
}
