/**
 * Escapes control characters in output. Cluster messages can contain untrusted text from agents,
 * scripts and nodes. That text must not be able to send terminal commands, forge lines or reverse
 * the text direction.
 */

/** Matches control characters (except tab), Unicode line separators and bidirectional marks. */
const INVISIBLE = /(?!\t)[\p{Cc}\u2028\u2029\u061C\u200E\u200F\u202A-\u202E\u2066-\u2069]/gu;
const NAMED: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r" };

/** Replaces unsafe characters, including newlines, with visible escapes such as `\u001b`. */
export function visibleLine(line: string): string {
  return line.replaceAll(INVISIBLE, escaped);
}

/** Like `visibleLine`, but keeps newlines. */
export function visibleText(text: string): string {
  return text.split("\n").map(visibleLine).join("\n");
}

/** Joins lines with newlines, escaping any newline inside a line. */
export function textOfLines(lines: readonly string[]): string {
  return lines.map(visibleLine).join("\n");
}

function escaped(char: string): string {
  return NAMED[char] ?? `\\u${char.codePointAt(0)!.toString(16).padStart(4, "0")}`;
}
