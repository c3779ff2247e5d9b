/** What one command of pcs becomes here. Pure. */
import type { XmlElement } from "@quorate/cib";

export type PcsMeaning =
  /** Statements in the words of crmsh, done as one change. */
  | { readonly kind: "statements"; readonly lines: readonly (readonly string[])[] }
  /** Arguments of `quorate`, one call after the other while they succeed. */
  | { readonly kind: "calls"; readonly calls: readonly (readonly string[])[] }
  | { readonly kind: "refused"; readonly instead: string }
  | { readonly kind: "usage"; readonly problem: string };

/** `args`: what stands behind the words of the command. `root`: the CIB as it is. */
export type PcsWord = (args: readonly string[], root: XmlElement) => PcsMeaning;
export type PcsWords = Readonly<Record<string, PcsWord>>;

export function statements(...lines: readonly (readonly string[])[]): PcsMeaning {
  return { kind: "statements", lines };
}

export function calls(...all: readonly (readonly string[])[]): PcsMeaning {
  return { kind: "calls", calls: all };
}

export function usage(problem: string): PcsMeaning {
  return { kind: "usage", problem };
}

export function refused(instead: string): PcsWord {
  return () => ({ kind: "refused", instead });
}

/** `NAME=VALUE`; null: a word that is no pair. */
export function pairOf(word: string): readonly [name: string, value: string] | null {
  const at = word.indexOf("=");
  return at < 1 ? null : [word.slice(0, at), word.slice(at + 1)];
}

/** Null when one of them is no pair, or there is none. */
export function pairsOf(
  words: readonly string[],
): readonly (readonly [name: string, value: string])[] | null {
  const pairs = words.map(pairOf);
  const isWhole = pairs.every((pair) => pair !== null) && pairs.length > 0;
  return isWhole ? (pairs as readonly (readonly [string, string])[]) : null;
}
