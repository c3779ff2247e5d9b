/** What agents say on stderr, as people and files can take it. */

/** What a line starts with that says why an agent ended with its exit code. */
export const EXIT_REASON_PREFIX = "ocf-exit-reason:";
/** `ocf_log` of the field's shell functions writes "Dec 17 22:29:00 ERROR: text" there. */
const LOG_TIME = /^[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d +/;
// oxlint-disable-next-line no-control-regex -- terminals take these for commands, mostly colours
const TERMINAL_COMMAND = /\u001B\[[0-9;?]*[ -/]*[@-~]/g;
/**
 * Control characters but for the line feed, other line ends, and what turns the order of letters.
 */
const UNPRINTABLE = /(?!\n)[\p{Cc}\p{Zl}\p{Zp}\u202A-\u202E\u2066-\u2069]/gu;

/** The text without anything that a terminal or an editor would obey. Lines stay lines. */
export function printable(text: string): string {
  return text
    .replaceAll("\r\n", "\n")
    .replaceAll(TERMINAL_COMMAND, "")
    .replaceAll(UNPRINTABLE, " ");
}

/**
 * The reason an agent gives for its exit code: the last line of its stderr that starts with
 * `ocf-exit-reason:`; "" when there is none.
 */
export function exitReason(stderr: string, lengthMax = 512): string {
  const line = stderr.split("\n").findLast((text) => text.startsWith(EXIT_REASON_PREFIX));
  return (line?.slice(EXIT_REASON_PREFIX.length).trim() ?? "").slice(0, lengthMax);
}

/** For an agent that failed: the reason it gives, else the last line that it wrote. */
export function lastWords(stderr: string, lengthMax = 512): string {
  const reason = exitReason(stderr, lengthMax);
  if (reason !== "") return reason;
  const line = stderr
    .split("\n")
    .findLast((text) => text.trim() !== "" && !text.startsWith(EXIT_REASON_PREFIX));
  return (line?.trim().replace(LOG_TIME, "") ?? "").slice(0, lengthMax);
}
