/**
 * Announced pauses (`quorate node expect-pause`). The announcement is a private transient node
 * attribute, so every version replicates it and it ends with the node's boot.
 */
import { privateName } from "../state/private-attributes.ts";

export const EXPECTED_PAUSE_ATTRIBUTE: string = privateName("quorate-expected-pause");
/** The longest pause that can be announced. */
export const EXPECTED_PAUSE_MS_MAX = 3_600_000;

/** The attribute's value. `id` must be unique, so that a repeated announcement starts again. */
export function expectedPauseText(durationMs: number, id: string): string {
  return `${Math.round(durationMs)}ms/${id}`;
}

/** Returns the announced duration, or null if the value is not an announcement. */
export function parseExpectedPause(text: string | null): number | null {
  const match = /^([1-9]\d{0,9})ms\/\S+$/.exec(text ?? "");
  return match === null ? null : Math.min(Number(match[1]), EXPECTED_PAUSE_MS_MAX);
}
