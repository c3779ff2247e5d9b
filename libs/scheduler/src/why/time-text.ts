/** Formats times in UTC, regardless of the local time zone. Pure. */

/** Returns text such as `2026-01-01 11:00:00 UTC`. */
export function utcText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
