/** Splits a configuration file into lines. Accepts a BOM and any line ending. */

export interface ConfigLine {
  /** 1-based line number. */
  readonly line: number;
  /** The line without its comment and surrounding whitespace. */
  readonly text: string;
}

/** Returns the non-empty lines, after removing the text that matches `comment`. */
export function configLines(text: string, comment: RegExp): ConfigLine[] {
  return text
    .replace(/^\uFEFF/, "")
    .split(/\r\n|\n|\r/)
    .map((line, index) => ({ line: index + 1, text: line.replace(comment, "").trim() }))
    .filter((line) => line.text !== "");
}
