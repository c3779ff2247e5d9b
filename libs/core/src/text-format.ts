/** Tells the reader of input files which parts of a text are values, and which are comments. */

export interface TextPart {
  /** 1-based line number. */
  readonly line: number;
  readonly text: string;
}

export interface TextFormat {
  /** Returns all parts of the text that the format's parser uses, in order, without comments. */
  valuesOf(text: string): Iterable<TextPart>;
  /** True if the parser must see a byte order mark. By default the reader removes it. */
  readonly keepsMark?: boolean;
}

/** A format without comments, such as JSON or a password. */
export const PLAIN_TEXT: TextFormat = { valuesOf: numberedLines };

/** Yields the lines of a text with any line ending. The first has the number `line`. */
export function* numberedLines(text: string, line = 1): Generator<TextPart> {
  let from = 0;
  for (const { index, 0: ending } of text.matchAll(/\r\n|\n|\r/g)) {
    yield { line, text: text.slice(from, index) };
    from = index + ending.length;
    line += 1;
  }
  yield { line, text: text.slice(from) };
}
