/** A command line that is being typed, in words as the shell will split it. Pure. */

export interface TypedLine {
  /** Whole words, without the program's own name. */
  readonly words: readonly string[];
  /** The one that is being typed; "" behind a blank. */
  readonly current: string;
}

/**
 * `line`: up to the cursor, from the program's name on. What is not closed yet ends at the cursor.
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
