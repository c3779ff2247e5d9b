/**
 * Text layout: nested bullets (two spaces per level), bracketed name lists, and wrapping for
 * terminals.
 */
import { visibleLine } from "./control-characters.ts";

const TAB = 8;
/** The text after a label gets at least this many columns. */
const NARROWEST = 30;

/** Returns the width of a line in columns, with tabs expanded. */
export function displayWidth(line: string): number {
  let width = 0;
  for (const char of line) width = char === "\t" ? (Math.floor(width / TAB) + 1) * TAB : width + 1;
  return width;
}

/** Returns a bullet line such as `  * text`. */
export function bullet(depth: number, text: string): string[] {
  return [`${"  ".repeat(depth)}* ${text}`];
}

/** Returns a list line such as `  * Online: [ node1 node2 ]`. */
export function bulletList(depth: number, label: string, names: readonly string[]): string[] {
  return bullet(depth, `${label}: [ ${names.join(" ")} ]`);
}

/** Returns a prominent warning line, prefixed with `***`. */
export function alarmLine(depth: number, text: string): string {
  return `${"  ".repeat(depth)}*** ${text}`;
}

/**
 * Wraps long lines at `columns`, indenting continuation lines by `hang` more spaces. Use only for
 * terminals: scripts that read a pipe or file expect whole lines.
 */
export function foldText(text: string, columns: number, hang = 4): string {
  return text
    .split("\n")
    .flatMap((line) => foldLine(line, columns, hang))
    .join("\n");
}

/** Matches the prefix of a line: indentation, a bullet or stars, and a list label. */
const LEAD = /^ *(?:\*{1,3} )?(?:[^[\]]{1,60}: \[ )?/;
const LIST_END = / (?=[\])]$)/;

function foldLine(line: string, columns: number, hang: number): string[] {
  if (displayWidth(line) <= columns || isCommand(line)) return [line];
  const plain = line.replaceAll(/\t ?/g, " ");
  const first = LEAD.exec(plain)?.[0] ?? "";
  const isList = first.endsWith("[ ");
  const indent = isList ? first.length : /^ */.exec(plain)![0].length + hang;
  const rest = " ".repeat(Math.min(indent, Math.floor(columns / 2)));
  // Join a list's closing bracket to the last name with a non-breaking space, so that the bracket
  // never wraps onto a line of its own.
  const text = plain.slice(first.length).replace(LIST_END, "\u00A0");
  return wrap(text, { first, rest, columns }).map((part) => part.replace(/\u00A0(?=.$)/, " "));
}

/**
 * True if the line is a `quorate` command. Command lines are never wrapped, so that users can copy
 * them.
 */
function isCommand(line: string): boolean {
  return line.trimStart().startsWith("quorate ");
}

export interface Wrapping {
  readonly first: string;
  readonly rest: string;
  readonly columns: number;
}

/** Wraps at spaces and splits words longer than a line. Other spacing is preserved. */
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

/** Wraps text from any source after a label, and aligns its further lines with the first. */
export function labelled(label: string, text: string, columns: number): string[] {
  const [rest, least] = [" ".repeat(label.length), label.length + NARROWEST];
  return wrap(visibleLine(text), { first: label, rest, columns: Math.max(columns, least) });
}

/**
 * Like `labelled`, but breaks a long text after its last colon if the rest then stays in one piece,
 * so that a final command can be copied.
 */
export function labelledAdvice(label: string, text: string, columns: number): string[] {
  const lines = labelled(label, text, columns);
  const colon = text.lastIndexOf(": ");
  const last = " ".repeat(label.length) + visibleLine(text.slice(colon + 2));
  if (lines.length === 1 || colon < 0 || foldLine(last, columns, 0).length > 1) return lines;
  return [...labelled(label, text.slice(0, colon + 1), columns), last];
}

/** Returns a heading followed by `lines`, or nothing if `lines` is empty. */
export function section(depth: number, title: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return [];
  return ["", `${"  ".repeat(depth)}${depth === 0 ? "" : "* "}${title}:`, ...lines];
}
