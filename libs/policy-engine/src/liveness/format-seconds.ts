/** Formats a duration for messages: "0.4 s", "9.6 s", "120 s". */
export function secondsText(durationMs: number): string {
  const seconds = durationMs / 1_000;
  return `${seconds < 10 ? Number(seconds.toFixed(1)) : Math.round(seconds)} s`;
}
