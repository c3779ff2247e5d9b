/**
 * Describes a constraint that `quorate resource move` or `ban` left in the CIB, to remind the user
 * to clear the constraint. Pure.
 */
import type { MoveInForce } from "@quorate/cib";
import type { MomentText } from "@quorate/terminal";

type MovePlace = Pick<MoveInForce, "isPromotedOnly" | "kind" | "node">;

/**
 * Returns a line such as `server0 is kept on node5 until 14:05: quorate resource clear server0`.
 */
export function moveLine(move: MoveInForce, nowMs: number, moment: MomentText): string {
  const { resource, endMs } = move;
  const isOver = endMs !== null && endMs <= nowMs;
  const place = placeOfMove(move);
  const end = endMs === null ? "until this is cleared" : `until ${moment(endMs, nowMs)}`;
  const what = isOver ? `was kept ${place} ${end} (expired)` : `is kept ${place} ${end}`;
  return `${resource} ${what}: quorate resource clear ${resource}`;
}

/** Returns a phrase such as `on node5` or `away from node5`. */
export function placeOfMove({ kind, node, isPromotedOnly }: MovePlace): string {
  const place = kind === "ban" ? `away from ${node}` : `on ${node}`;
  if (!isPromotedOnly) return place;
  return kind === "ban" ? `from being promoted on ${node}` : `promoted ${place}`;
}
