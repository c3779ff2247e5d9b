/** What moves have left in the CIB, with how to end it. Pure. */
import type { MoveInForce } from "@quorate/cib";
import { moveLine } from "./move-line.ts";
import { bullet, section } from "./layout.ts";
import type { MomentText } from "./time-text.ts";

export function renderMoves(
  moves: readonly MoveInForce[],
  nowMs: number,
  moment: MomentText,
): string[] {
  const lines = moves.flatMap((move) => bullet(1, moveLine(move, nowMs, moment)));
  return section(0, "Moves in Force", lines);
}
