/** Splits a configuration file into lines. Accepts a BOM and any line ending. */
import type { TextFormat } from "@quorate/core";

export interface ConfigLine {
  /** 1-based line number. */
  readonly line: number;
  /** The line without its comment and surrounding whitespace. */
  readonly text: string;
}

export interface LineFormat extends TextFormat {
  valuesOf(text: string): ConfigLine[];
}

/** Every `#` starts a comment, as in ha.cf, ldev.conf and /etc/hosts. */
export const HASH_COMMENTS: LineFormat = { valuesOf: (text) => configLines(text, /#.*/) };

/** Only whole lines are comments, as in authkeys and corosync.conf. */
export const COMMENT_LINES: LineFormat = { valuesOf: (text) => configLines(text, /^\s*#.*/) };

/** A `#` at the start of a word starts a comment, as in SBD's settings. */
export const SHELL_COMMENTS: LineFormat = {
  valuesOf: (text) => configLines(text, /(?<![^ \t])#.*/),
};

/** Returns the non-empty lines, after removing the text that matches `comment`. */
function configLines(text: string, comment: RegExp): ConfigLine[] {
  return text
    .replace(/^\uFEFF/, "")
    .split(/\r\n|\n|\r/)
    .map((line, index) => ({ line: index + 1, text: line.replace(comment, "").trim() }))
    .filter((line) => line.text !== "");
}
