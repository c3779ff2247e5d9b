/**
 * What a cluster says for people may hold what anybody wrote: agents, scripts, nodes. Nothing of it
 * may give orders to the terminal, end a line to begin one of its own, or turn letters around.
 */

/** Control characters but for the tab, separators of lines, and marks that change the direction. */
const INVISIBLE = /(?!\t)[\p{Cc}\u2028\u2029\u061C\u200E\u200F\u202A-\u202E\u2066-\u2069]/gu;
const NAMED: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r" };

/** One line, with `\\n` or `\\u001b` where such a character stood. */
export function visibleLine(line: string): string {
  return line.replaceAll(INVISIBLE, escaped);
}

/** A text of several lines: they stay lines. */
export function visibleText(text: string): string {
  return text.split("\n").map(visibleLine).join("\n");
}

/** Lines as a text. What ends a line within one of them ends none here. */
export function textOfLines(lines: readonly string[]): string {
  return lines.map(visibleLine).join("\n");
}

function escaped(char: string): string {
  return NAMED[char] ?? `\\u${char.codePointAt(0)!.toString(16).padStart(4, "0")}`;
}
