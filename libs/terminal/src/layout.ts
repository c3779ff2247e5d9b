/**
 * Lines of text output: nested bullets, lists of names in brackets; folded for a terminal at the
 * end. Two blanks per level.
 */

const TAB = 8;

/** Columns that a line takes, tabs counted as a terminal draws them. */
export function displayWidth(line: string): number {
  let width = 0;
  for (const char of line) width = char === "\t" ? (Math.floor(width / TAB) + 1) * TAB : width + 1;
  return width;
}

/** `  * text`. */
export function bullet(depth: number, text: string): string[] {
  return [`${"  ".repeat(depth)}* ${text}`];
}

/** `  * Online: [ node1 node2 ]`. */
export function bulletList(depth: number, label: string, names: readonly string[]): string[] {
  return bullet(depth, `${label}: [ ${names.join(" ")} ]`);
}

/** A warning that must not be overlooked. */
export function alarmLine(depth: number, text: string): string {
  return `${"  ".repeat(depth)}*** ${text}`;
}

/**
 * The text for a terminal of this width: lines that are too long go on below their beginning. Only
 * for a terminal: what reads a pipe or a file looks for whole lines. `hang`: how much deeper they
 * go on.
 */
export function foldText(text: string, columns: number, hang = 4): string {
  return text
    .split("\n")
    .flatMap((line) => foldLine(line, columns, hang))
    .join("\n");
}

/** What stands before the text of a line: blanks, a bullet or stars, and the label of a list. */
const LEAD = /^ *(?:\*{1,3} )?(?:[^[\]]{1,60}: \[ )?/;
const LIST_END = / (?=[\])]$)/;

function foldLine(line: string, columns: number, hang: number): string[] {
  if (displayWidth(line) <= columns || isCommand(line)) return [line];
  const plain = line.replaceAll(/\t ?/g, " ");
  const first = LEAD.exec(plain)?.[0] ?? "";
  const isList = first.endsWith("[ ");
  const indent = isList ? first.length : /^ */.exec(plain)![0].length + hang;
  const rest = " ".repeat(Math.min(indent, Math.floor(columns / 2)));
  // The bracket stays with the last name: a line of its own would look like the end of something
  // else
  const text = plain.slice(first.length).replace(LIST_END, "\u00A0");
  return wrap(text, { first, rest, columns }).map((part) => part.replace(/\u00A0(?=.$)/, " "));
}

/** A command is there to be copied: it stays on its line. */
function isCommand(line: string): boolean {
  return line.trimStart().startsWith("quorate ");
}

export interface Wrapping {
  readonly first: string;
  readonly rest: string;
  readonly columns: number;
}

/**
 * Breaks at blanks; a word that is wider than a line is cut. Blanks inside the text are kept where
 * it is not broken.
 */
export function wrap(text: string, { first, rest, columns }: Wrapping): string[] {
  const lines: string[] = [];
  let lead = first;
  let left = text;
  for (;;) {
    const room = Math.max(1, columns - lead.length);
    if (left.length <= room) return [...lines, lead + left];
    const blank = left.lastIndexOf(" ", room);
    const end = blank > 0 ? blank : room;
    lines.push((lead + left.slice(0, end)).trimEnd());
    left = left.slice(end).trimStart();
    lead = rest;
  }
}

/** A heading with what stands below it, or nothing when nothing does. */
export function section(depth: number, title: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return [];
  return ["", `${"  ".repeat(depth)}${depth === 0 ? "" : "* "}${title}:`, ...lines];
}
