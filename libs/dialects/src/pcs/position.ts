/** Reads `--before` and `--after`, which place members in a group or a tag. */
import { type Position, refuse } from "@quorate/operations";
import type { Call } from "./call.ts";

export function positionOf(call: Call): Position | null {
  const [before, after] = [call.option("--before"), call.option("--after")];
  if (before !== undefined && after !== undefined)
    refuse("usage", "--before and --after exclude each other");
  if (before !== undefined) return { side: "before", id: before };
  return after === undefined ? null : { side: "after", id: after };
}
