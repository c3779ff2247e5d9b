/** Judges the stops after a maintenance that has left one sound copy of everything. */
import { type Call, describe } from "./call.ts";
import { type Copy, reaches } from "./copies.ts";

/** Returns the objection to a stop, demotion or migration of `own`, or null if it ends nothing. */
export function judgeInterruption(call: Call, own: Copy, copies: readonly Copy[]): string | null {
  const role = call.task === "demote" ? "promoted" : "started";
  const isOver = own.endedByHand === "started" || own.endedByHand === role;
  if (!own.has[role] || isOver || !reaches(call, own)) return null;
  const possible = copies.find(
    ({ resource, node, failedTask }) =>
      resource === own.resource && node !== own.node && failedTask !== null,
  );
  if (own.isTakenByHand) return `work by hand is not adopted: ${describe(call)}`;
  if (possible === undefined) return `the end of a maintenance caused the ${describe(call)}`;
  return `the only copy gives way to a possible one on ${possible.node}: ${describe(call)}`;
}
