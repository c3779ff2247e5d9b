/**
 * Reads the tokens of one statement from left to right. An unexpected token aborts the statement
 * with an error.
 */
import type { Issue, Place } from "@quorate/core";
import {
  PART_WORDS,
  STATEMENT_WORDS,
  type Word,
  nearestWord,
  nearestWordHint,
} from "./keywords.ts";

/**
 * A syntax error in one statement. The error never leaves this package, because the statement
 * parser converts it to an `Issue`.
 */
export class StatementError extends Error {
  readonly place: Place | null;

  constructor(message: string, place: Place | null) {
    super(message);
    this.place = place;
  }

  issue(): Issue {
    return { severity: "error", path: "", place: this.place, message: this.message };
  }
}

export class WordReader {
  readonly #words: readonly Word[];
  readonly #warnings: Issue[] = [];
  #at = 0;

  constructor(words: readonly Word[]) {
    this.#words = words;
  }

  get warnings(): readonly Issue[] {
    return this.#warnings;
  }

  /**
   * Returns the next token without consuming it, after skipping `ahead` tokens. Returns null past
   * the end of the statement.
   */
  peek(ahead = 0): Word | null {
    return this.#words[this.#at + ahead] ?? null;
  }

  /**
   * Returns the source position of the next token. If no token is left, returns the position of the
   * last token.
   */
  place(): Place | null {
    return (this.peek() ?? this.#words.at(-1))?.place ?? null;
  }

  take(expected: string): Word {
    const word = this.peek();
    if (word === null) return this.fail(expected);
    this.#at += 1;
    return word;
  }

  /** Consumes all remaining tokens. */
  takeAll(): readonly Word[] {
    const rest = this.#words.slice(this.#at);
    this.#at = this.#words.length;
    return rest;
  }

  /** Consumes the next token if it equals `text`, ignoring case. */
  takeWord(text: string): boolean {
    if (this.peek()?.text.toLowerCase() !== text) return false;
    this.#at += 1;
    return true;
  }

  /**
   * Consumes the next token if it matches `pattern`, and returns the capture groups (the first
   * group is at index 0). Returns null if the token does not match.
   */
  takeMatch(pattern: RegExp): readonly string[] | null {
    const found = pattern.exec(this.peek()?.text ?? "");
    if (found === null) return null;
    this.#at += 1;
    return found.slice(1).map((group) => group ?? "");
  }

  warn(message: string, place: Place | null): void {
    this.#warnings.push({ severity: "warning", path: "", place, message });
  }

  /**
   * Throws an "expected ..., found ..." error. `known` holds the candidates for a "did you mean"
   * hint.
   */
  fail(expected: string, known: readonly string[] = []): never {
    const word = this.peek();
    const found = word === null ? "the end of the statement" : JSON.stringify(word.text);
    const hint = word === null ? "" : hintFor(word, known);
    throw new StatementError(`expected ${expected}, found ${found}${hint}`, this.place());
  }

  /** Fails if any token is left. */
  end(expected: string, known: readonly string[] = []): void {
    if (this.peek() !== null) this.fail(expected, known);
  }
}

function hintFor(word: Word, known: readonly string[]): string {
  const text = word.text.toLowerCase();
  if (word.startsLine && STATEMENT_WORDS.includes(text)) {
    return "; the previous line ends with \\, so this line continues it";
  }
  const nearest = nearestWord(word.text, known);
  return nearest === null || nearest === word.text ? "" : `; did you mean ${nearest}?`;
}

/** Builds the error for an unknown statement keyword. */
export function unknownStatement(word: Word): StatementError {
  const isPart = PART_WORDS.includes(word.text.toLowerCase()) || word.text.includes("=");
  const meant = nearestWordHint(word.text, STATEMENT_WORDS);
  const hint = isPart ? "; to continue a statement, end the previous line with \\" : meant;
  const expected = "expected a statement such as primitive, group or location";
  return new StatementError(`${expected}, found ${JSON.stringify(word.text)}${hint}`, word.place);
}
