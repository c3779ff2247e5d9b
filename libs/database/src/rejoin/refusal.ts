import { QuorateError } from "@quorate/core";

/** Ends the work with `reason` unless the condition is met. */
export function demand(isMet: boolean, reason: string): asserts isMet {
  if (!isMet) throw new QuorateError("QUORATE_UNSAFE", reason);
}
