/** Extracts and sanitizes the messages that agents write to stderr. */

/** The prefix of a line in which an agent explains its exit code. */
export const EXIT_REASON_PREFIX = "ocf-exit-reason:";
/**
 * The timestamp that `ocf_log` (OCF shell functions) prints, as in "Dec 17 22:29:00 ERROR: text".
 */
const LOG_TIME = /^[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d +/;
// oxlint-disable-next-line no-control-regex -- matches ANSI escape sequences, mostly colours
const TERMINAL_COMMAND = /\u001B\[[0-9;?]*[ -/]*[@-~]/g;
/** Control characters except line feed, Unicode line separators, and bidirectional overrides. */
const UNPRINTABLE = /(?!\n)[\p{Cc}\p{Zl}\p{Zp}\u202A-\u202E\u2066-\u2069]/gu;

/**
 * Removes escape sequences and control characters that a terminal or editor would interpret. Line
 * breaks are kept.
 */
export function printable(text: string): string {
  return text
    .replaceAll("\r\n", "\n")
    .replaceAll(TERMINAL_COMMAND, "")
    .replaceAll(UNPRINTABLE, " ");
}

/**
 * Returns the agent's exit reason from the last stderr line that starts with `ocf-exit-reason:`, or
 * "" if there is none.
 */
export function exitReason(stderr: string, lengthMax = 512): string {
  const line = stderr.split("\n").findLast((text) => text.startsWith(EXIT_REASON_PREFIX));
  return (line?.slice(EXIT_REASON_PREFIX.length).trim() ?? "").slice(0, lengthMax);
}

/**
 * Returns the error message of a failed agent: its exit reason, or else its last line on stderr.
 */
export function agentErrorText(stderr: string, lengthMax = 512): string {
  const reason = exitReason(stderr, lengthMax);
  if (reason !== "") return reason;
  const line = stderr
    .split("\n")
    .findLast((text) => text.trim() !== "" && !text.startsWith(EXIT_REASON_PREFIX));
  return (line?.trim().replace(LOG_TIME, "") ?? "").slice(0, lengthMax);
}

const BRIEF_LENGTH_MAX = 240;
/** The level that `ocf_log` prints, and the prefix of a program's lines: its name, or a date. */
const LINE_START = /^([A-Z]+: )?(\S+: |\d{4}[/-]\d\d[/-]\d\d[ T])?/;
const MINOR_LINE = /^[^a-z]*(?:warn(?:ing)?|notice|note|info)\b/i;

/**
 * Like `agentErrorText`, but reduces long output to its first error, followed by `pointer`. An exit
 * reason is kept whole, because the agent wrote it for this purpose.
 */
export function briefErrorText(stderr: string, pointer: string): string {
  const reason = exitReason(stderr);
  if (reason !== "") return reason;
  const text = agentErrorText(stderr, stderr.length);
  if (text.length <= BRIEF_LENGTH_MAX) return text;
  // `ocf_run` joins all lines of a program, so only their prefix shows where each began
  const [start = "", , prefix] = LINE_START.exec(text) ?? [];
  const rest = text.slice(start.length);
  const lines = prefix === undefined ? [rest] : rest.split(` ${prefix}`);
  const line = `${start}${lines.find((one) => !MINOR_LINE.test(one)) ?? lines[0]}`;
  const space = `${line} `.lastIndexOf(" ", BRIEF_LENGTH_MAX);
  return `${line.slice(0, space > start.length ? space : BRIEF_LENGTH_MAX)} ... (${pointer})`;
}
