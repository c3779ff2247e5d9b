/** Patches that drop one rule of the liveness record (docs/adr/0034-liveness-record.md). */
import { type HoldReason, LivenessRecord } from "@quorate/policy-engine";
import { type Undo, replace } from "./patch-methods.ts";

/** Never grants these holds. */
export function withoutHold(...reasons: readonly HoldReason[]): Undo {
  return replace(LivenessRecord, "noteCause", (original) => {
    return function (this: LivenessRecord, reason, ...times) {
      if (!reasons.includes(reason)) original.call(this, reason, ...times);
    };
  });
}

/** Ignores `pause-tolerance` for the silent nodes whose records match. */
export function withoutTolerance(matches: (record: LivenessRecord) => boolean = () => true): Undo {
  return replace(LivenessRecord, "deadline", (original) => {
    return function (this: LivenessRecord, limits) {
      return original.call(this, matches(this) ? { ...limits, toleranceMs: 0 } : limits);
    };
  });
}
