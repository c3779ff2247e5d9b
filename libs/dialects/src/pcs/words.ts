/** Reads the words that many pcs commands share: pairs, clauses, scores, times and roles. */
import { type Pairs, refuse } from "@quorate/operations";

export const SCORE: RegExp = /^[+-]?(?:\d+|INFINITY)$/;
export const TIME: RegExp = /^\d+(?:s|sec|m|min|h|hr|ms|msec)?$/;
export const ROLES: readonly string[] = ["Started", "Stopped", "Promoted", "Unpromoted"];
export const ACTIONS: readonly string[] = ["start", "stop", "promote", "demote"];

export function isPair(word: string): boolean {
  return word.includes("=");
}

/** Reads `NAME=VALUE ...`. A name may be repeated only with the same value. */
export function readPairs(words: readonly string[]): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const word of words) {
    const at = word.indexOf("=");
    if (at < 1) refuse("usage", `expected NAME=VALUE, found "${word}"`);
    const [name, value] = [word.slice(0, at), word.slice(at + 1)];
    if ((pairs.get(name) ?? value) !== value)
      refuse("usage", `${name} is given twice, with different values`);
    pairs.set(name, value);
  }
  return pairs;
}

/** Like `readPairs`, for a fixed set of names. */
export function readKnownPairs(
  words: readonly string[],
  names: readonly string[],
): Map<string, string> {
  const pairs = readPairs(words);
  for (const name of pairs.keys()) oneOf("an option", name, names);
  return pairs;
}

export function withoutEmpty(pairs: Pairs): Map<string, string> {
  return new Map([...pairs].filter(([, value]) => value !== ""));
}

export function refuseEmpty(pairs: Pairs): void {
  for (const [name, value] of pairs) if (value === "") refuse("usage", `${name}= needs a value`);
}

export function refuseRepeated(names: readonly string[]): void {
  const repeated = names.find((name, at) => names.indexOf(name) !== at);
  if (repeated !== undefined) refuse("usage", `${repeated} is given twice`);
}

export function oneOf(what: string, given: string, allowed: readonly string[]): string {
  if (allowed.includes(given)) return given;
  return refuse("usage", `expected ${what} (${allowed.join(", ")}), found "${given}"`);
}

/** Like `oneOf`, but accepts any letter case and returns the usual spelling. */
export function oneOfAnyCase(what: string, given: string, allowed: readonly string[]): string {
  const found = allowed.find((one) => one.toLowerCase() === given.toLowerCase());
  return oneOf(what, found ?? given, allowed);
}

export function checkedScore(score: string): string {
  if (SCORE.test(score)) return score;
  return refuse("usage", `expected a score (an integer, INFINITY or -INFINITY), found "${score}"`);
}

export interface Clauses {
  /** The words before the first keyword. */
  readonly head: readonly string[];
  /** Returns the words after each occurrence of a keyword. */
  each(keyword: string): readonly (readonly string[])[];
  /** Returns the words after a keyword that may occur only once, or null if it is absent. */
  once(keyword: string): readonly string[] | null;
}

/** Splits words at keywords such as `op` and `meta`. */
export function splitClauses(words: readonly string[], keywords: readonly string[]): Clauses {
  const head: string[] = [];
  const clauses: { readonly keyword: string; readonly words: string[] }[] = [];
  for (const word of words) {
    if (keywords.includes(word)) clauses.push({ keyword: word, words: [] });
    else (clauses.at(-1)?.words ?? head).push(word);
  }
  const each = (keyword: string): readonly (readonly string[])[] =>
    clauses.filter((one) => one.keyword === keyword).map((one) => one.words);
  const once = (keyword: string): readonly string[] | null => {
    const [first = null, second] = each(keyword);
    return second === undefined ? first : refuse("usage", `${keyword} is given twice`);
  };
  return { head, each, once };
}
