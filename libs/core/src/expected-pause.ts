/** The private node attribute with which a client announces a pause to the cluster. */

export const EXPECTED_PAUSE_ATTRIBUTE = "#private:quorate-expected-pause";
/** The longest pause that can be announced. */
export const EXPECTED_PAUSE_MS_MAX = 3_600_000;

/**
 * Returns the attribute value that announces a pause. `id` must be unique, so that repeating an
 * announcement restarts its duration.
 */
export function expectedPauseText(durationMs: number, id: string): string {
  return `${Math.round(durationMs)}ms/${id}`;
}

/** Returns the announced duration, or null if the value is not an announcement. */
export function parseExpectedPause(text: string | null): number | null {
  const match = /^([1-9]\d{0,9})ms\/\S+$/.exec(text ?? "");
  return match === null ? null : Math.min(Number(match[1]), EXPECTED_PAUSE_MS_MAX);
}
