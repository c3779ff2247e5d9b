/**
 * Splits text into tokenized statements, one per line. A trailing `\` continues a line, `#` starts
 * a comment, and quoting works as in the shell. The name of a unit keeps its escapes unquoted too.
 */
import type { Issue } from "@quorate/core";
import { parseAgentName } from "@quorate/operations";
import { PastedLines } from "./pasted-lines.ts";
import type { Word } from "./keywords.ts";

export interface StatementText {
  readonly words: readonly Word[];
  /**
   * For an `xml <...>` statement, the XML text, padded with whitespace so that line and column
   * numbers match the input. Null for other statements.
   */
  readonly xml: string | null;
}

export interface SplitText {
  readonly statements: readonly StatementText[];
  readonly issues: readonly Issue[];
}

interface Line {
  readonly number: number;
  readonly text: string;
}

export function splitText(text: string): SplitText {
  const issues: Issue[] = [];
  const statements = joinedLines(text, issues).flatMap((lines): StatementText[] => {
    const first = lines[0] as Line;
    const before = /^\s*xml(?=\s*<)/i.exec(first.text)?.[0];
    if (before !== undefined) return [xmlStatement(lines, before.length)];
    const words = wordsOf(lines, issues);
    return words.length === 0 ? [] : [{ words, xml: null }];
  });
  return { statements, issues };
}

/**
 * Converts command-line arguments to tokens, one token per argument, because the shell has already
 * split the line.
 */
export function wordsOfArguments(args: readonly string[]): readonly Word[] {
  return args.map((text) => ({ text, place: null, startsLine: false }));
}

const CONTINUED = /(?:^|[^\\])\\\s*$/;

function joinedLines(text: string, issues: Issue[]): Line[][] {
  const statements: Line[][] = [];
  let open: Line[] | null = null;
  const lines = text.replace(/^\u{FEFF}/u, "").split(/\r\n|\n|\r/);
  const pasted = new PastedLines(lines);
  for (const [at, given] of lines.entries()) {
    const line = open === null ? firstLine(pasted, at, issues) : given;
    const isComment = open !== null && /^\s*#(?:\s|$)/.test(line);
    if (isComment || (open === null && line.trim() === "")) continue;
    const isContinued = CONTINUED.test(line);
    open ??= [];
    open.push({ number: at + 1, text: isContinued ? line.replace(/\\\s*$/, "") : line });
    if (isContinued) continue;
    statements.push(open);
    open = null;
  }
  if (open !== null) statements.push(open);
  return statements;
}

/** Returns the first line of a statement, or "" if no statement starts on this line. */
function firstLine(pasted: PastedLines, at: number, issues: Issue[]): string {
  const line = pasted.read(at);
  if (line.kind === "statement") return line.text;
  const warn = (column: number, message: string): void => {
    issues.push({ severity: "warning", path: "", place: { line: at + 1, column }, message });
  };
  if (line.kind === "command") {
    const command = line.text.length > 60 ? `${line.text.slice(0, 57)}...` : line.text;
    warn(line.column, `skipped, because it is not a configure statement: ${command}`);
  } else if (line.hidden) {
    warn(1, "treated as a comment, because other lines do not start with #");
  }
  return "";
}

function xmlStatement(lines: readonly Line[], from: number): StatementText {
  const [first, ...others] = lines as [Line, ...Line[]];
  let xml = " ".repeat(from) + first.text.slice(from);
  let last = first.number;
  for (const { number, text } of others) {
    xml += "\n".repeat(number - last) + text;
    last = number;
  }
  const place = { line: first.number, column: from - "xml".length + 1 };
  return { words: [{ text: "xml", place, startsLine: true }], xml };
}

/** Typographic quotes, which word processors and web pages substitute for plain ones. */
const TYPOGRAPHIC = /[\u{201C}-\u{201F}\u{2018}\u{2019}\u{2033}\u{AB}\u{BB}]/u;

/** The characters that a backslash outside quotes takes a meaning from. */
const SPECIAL = /^[\s"'\\#]?$/;
/** It does not quote the word, which may be a password. */
const DROPPED_BACKSLASH = "this backslash is dropped. To keep it, put the word in single quotes";

function wordsOf(lines: readonly Line[], issues: Issue[]): Word[] {
  const words: Word[] = [];
  const addError = (line: number, column: number, message: string): void => {
    issues.push({ severity: "error", path: "", place: { line, column }, message });
  };
  let word: { text: string; line: number; column: number; startsLine: boolean } | null = null;
  let quote: { mark: string; line: number; column: number } | null = null;
  const endWord = (): void => {
    if (word === null) return;
    const { text, line, column, startsLine } = word;
    words.push({ text, place: { line, column }, startsLine });
    word = null;
  };
  for (const { number: line, text } of lines) {
    for (let at = 0; at < text.length; at += 1) {
      const mark = text[at] as string;
      const next = text[at + 1] ?? "";
      if (quote === null && /\s/.test(mark)) {
        endWord();
        continue;
      }
      if (word === null && mark === "#" && /^\s?$/.test(next)) break;
      word ??= { text: "", line, column: at + 1, startsLine: text.slice(0, at).trim() === "" };
      if (quote === null && (mark === '"' || mark === "'")) {
        quote = { mark, line, column: at + 1 };
      } else if (quote?.mark === mark) {
        quote = null;
      } else if (mark === "\\" && quote === null && !SPECIAL.test(next)) {
        const place = { line, column: at + 1 };
        if (parseAgentName(word.text + mark).ok) word.text += mark;
        else issues.push({ severity: "warning", path: "", place, message: DROPPED_BACKSLASH });
        word.text += next;
        at += 1;
      } else if (mark === "\\" && (quote === null || (quote.mark === '"' && /["\\]/.test(next)))) {
        word.text += next;
        at += 1;
      } else {
        if (quote === null && TYPOGRAPHIC.test(mark)) {
          addError(line, at + 1, `${mark} is a typographic quote: write a plain " or '`);
        }
        word.text += mark;
      }
    }
    if (quote === null) endWord();
  }
  if (quote !== null) {
    const { line, column, mark } = quote;
    addError(line, column, `unterminated quote: expected a closing ${mark} on this line`);
    return [];
  }
  return words;
}
