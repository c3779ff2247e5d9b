/**
 * Reads the words of one statement from the left. What does not fit ends the statement with an
 * error.
 */
import type { Issue, Place } from "@quorate/core";
import { PART_WORDS, STATEMENT_WORDS, type Word, nearestWord } from "./word.ts";

/** Thrown inside of this package only: whoever reads a statement makes an issue of it. */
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

  /** The word `ahead` of the next one; null: the statement has ended. */
  peek(ahead = 0): Word | null {
    return this.#words[this.#at + ahead] ?? null;
  }

  /** Of the next word, or of the last one when there is none. */
  place(): Place | null {
    return (this.peek() ?? this.#words.at(-1))?.place ?? null;
  }

  take(expected: string): Word {
    const word = this.peek();
    if (word === null) return this.fail(expected);
    this.#at += 1;
    return word;
  }

  /** The rest of the statement. */
  takeAll(): readonly Word[] {
    const rest = this.#words.slice(this.#at);
    this.#at = this.#words.length;
    return rest;
  }

  /** Takes the next word when it is this one, in any letter case. */
  takeWord(text: string): boolean {
    if (this.peek()?.text.toLowerCase() !== text) return false;
    this.#at += 1;
    return true;
  }

  /** Takes the next word when it matches; the groups of the match, the first of them at 0. */
  takeMatch(pattern: RegExp): readonly string[] | null {
    const found = pattern.exec(this.peek()?.text ?? "");
    if (found === null) return null;
    this.#at += 1;
    return found.slice(1).map((group) => group ?? "");
  }

  warn(message: string, place: Place | null): void {
    this.#warnings.push({ severity: "warning", path: "", place, message });
  }

  /** `known`: words of which one may have been meant. */
  fail(expected: string, known: readonly string[] = []): never {
    const word = this.peek();
    const found = word === null ? "the end of the statement" : JSON.stringify(word.text);
    const hint = word === null ? "" : hintFor(word, known);
    throw new StatementError(`expected ${expected}, found ${found}${hint}`, this.place());
  }

  /** Nothing may be left. */
  end(expected: string, known: readonly string[] = []): void {
    if (this.peek() !== null) this.fail(expected, known);
  }
}

function hintFor(word: Word, known: readonly string[]): string {
  const text = word.text.toLowerCase();
  if (word.startsLine && STATEMENT_WORDS.includes(text)) {
    return "; the line above ends with a \\, so this one belongs to it";
  }
  const nearest = nearestWord(word.text, known);
  return nearest === null || nearest === word.text ? "" : `; did you mean ${nearest}?`;
}

/** For a first word that begins no statement. */
export function unknownStatement(word: Word): StatementError {
  const isPart = PART_WORDS.includes(word.text.toLowerCase()) || word.text.includes("=");
  const nearest = nearestWord(word.text, STATEMENT_WORDS);
  const meant = nearest === null ? "" : `; did you mean ${nearest}?`;
  const hint = isPart ? "; a line that goes on in the next one ends with a \\" : meant;
  const expected = "expected a statement such as primitive, group or location";
  return new StatementError(`${expected}, found ${JSON.stringify(word.text)}${hint}`, word.place);
}
