/** Splits a partially typed command line into words, as the shell would. Pure. */

export interface TypedLine {
  /** The complete words, without the program name. */
  readonly words: readonly string[];
  /** The word being typed. Empty after a space. */
  readonly current: string;
}

/**
 * Splits `line`, the text from the program name up to the cursor, into words. An unclosed quote is
 * treated as closed at the cursor.
 */
export function readTypedLine(line: string): TypedLine {
  const words: string[] = [];
  let word: string | null = null;
  let quote = "";
  for (let at = 0; at < line.length; at += 1) {
    const mark = line[at]!;
    if (quote === "" && /\s/.test(mark)) {
      if (word !== null) words.push(word);
      word = null;
    } else if (mark === quote) {
      quote = "";
    } else if (quote === "" && (mark === '"' || mark === "'")) {
      quote = mark;
      word ??= "";
    } else {
      const isEscape = mark === "\\" && quote !== "'";
      if (isEscape) at += 1;
      word = (word ?? "") + (isEscape ? (line[at] ?? "") : mark);
    }
  }
  const all = word === null ? [...words, ""] : [...words, word];
  return { words: all.slice(1, -1), current: all.length > 1 ? all.at(-1)! : "" };
}
