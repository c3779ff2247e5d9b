/**
 * YAML allows only ordinary spaces for indentation, so this module converts tabs and no-break
 * spaces to spaces. It tries tab widths of 2, 4 and 8, and converts only if every width that yields
 * valid YAML yields the same document.
 */
import { parseConfigText } from "./config-source.ts";

const STRANGE = /[\t\u00a0]/;
const TAB_WIDTHS = [2, 4, 8] as const;

export interface PlainText {
  readonly text: string;
  /** First line that was changed. */
  readonly line: number;
}

/** Returns null if there is nothing to convert, or if the result is ambiguous or invalid. */
export function withPlainSpaces(text: string): PlainText | null {
  const line = text.split("\n").findIndex((each) => STRANGE.test(each)) + 1;
  if (line === 0) return null;
  const meanings = new Map<string, string>();
  for (const width of TAB_WIDTHS) {
    const plain = text
      .split("\n")
      .map((each) => plainLine(each, width))
      .join("\n");
    const { problems, value } = parseConfigText(plain);
    if (problems.length === 0) meanings.set(JSON.stringify(value), plain);
  }
  const [only] = meanings.values();
  return meanings.size === 1 && only !== undefined ? { text: only, line } : null;
}

function plainLine(line: string, width: number): string {
  const indent = /^[ \t\u00a0]*/.exec(line)?.[0] ?? "";
  let column = 0;
  for (const space of indent) column += space === "\t" ? width - (column % width) : 1;
  return " ".repeat(column) + line.slice(indent.length).replaceAll("\u00a0", " ");
}
