/** The result of translating the pcs-style words of a `quorate` command. Pure. */

export type TypedMeaning =
  /** crmsh statements, applied as one change. */
  | { readonly kind: "statements"; readonly lines: readonly (readonly string[])[] }
  | { readonly kind: "refused"; readonly instead: string }
  | { readonly kind: "usage" };

export function statements(...lines: readonly (readonly string[])[]): TypedMeaning {
  return { kind: "statements", lines };
}

export const USAGE: TypedMeaning = { kind: "usage" };

/** Splits `NAME=VALUE`. Returns null if the argument is not a pair. */
export function pairOf(word: string): readonly [name: string, value: string] | null {
  const at = word.indexOf("=");
  return at < 1 ? null : [word.slice(0, at), word.slice(at + 1)];
}

/**
 * Splits each `NAME=VALUE` argument. Returns null if the list is empty or any argument is not such
 * a pair.
 */
export function pairsOf(
  words: readonly string[],
): readonly (readonly [name: string, value: string])[] | null {
  const pairs = words.map(pairOf);
  const isWhole = pairs.every((pair) => pair !== null) && pairs.length > 0;
  return isWhole ? (pairs as readonly (readonly [string, string])[]) : null;
}
