/** Quotes and wraps a statement's tokens so that `splitText` reads back the same tokens. */

const PLAIN = /^[^\s"'\\\u{2018}-\u{201F}\u{2033}\u{AB}\u{BB}]+$/u;

export function quoted(text: string): string {
  if (PLAIN.test(text) && text !== "#") return text;
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}

export function pairWord(name: string, value: string): string {
  return `${name}=${quoted(value)}`;
}

const COLUMNS = 80;
const INDENT = "    ";

/** Starts each clause on a new line, indents all but the first, and wraps at 80 columns. */
export function layOut(parts: readonly (readonly string[])[]): string {
  const lines = parts.flatMap((words, at) => {
    const indent = at === 0 ? "" : INDENT;
    const wrapped = wrap(words, COLUMNS - indent.length - " \\".length);
    return wrapped.map((line, row) => indent + (row === 0 ? "" : INDENT) + line);
  });
  return `${lines.join(" \\\n")}\n`;
}

function wrap(words: readonly string[], columns: number): string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    const width = lines.length > 1 ? columns - INDENT.length : columns;
    const fits = last !== undefined && last.length + 1 + word.length <= width;
    if (fits) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}
