/** Words of a statement as text, so that `splitText` gives the same words again. */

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

/** The first part stands on the first line, each other on lines of its own. */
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
