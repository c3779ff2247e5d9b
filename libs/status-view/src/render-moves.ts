/**
 * Renders the move constraints in the CIB, each with the command that clears the constraint. Pure.
 */
import type { MoveInForce } from "@quorate/cib";
import { moveLine } from "./move-constraint-reminder.ts";
import { type MomentText, bullet, section } from "@quorate/terminal";

export function renderMoves(
  moves: readonly MoveInForce[],
  nowMs: number,
  moment: MomentText,
): string[] {
  const lines = moves.flatMap((move) => bullet(1, moveLine(move, nowMs, moment)));
  return section(0, "Moves in Force", lines);
}
