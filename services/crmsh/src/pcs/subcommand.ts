/** The result of translating one pcs command. Pure. */
import type { XmlElement } from "@quorate/cib";

export type PcsMeaning =
  /** crmsh statements, applied as one change. */
  | { readonly kind: "statements"; readonly lines: readonly (readonly string[])[] }
  /** A list of `quorate` command lines to run in order, stopping at the first failure. */
  | { readonly kind: "calls"; readonly calls: readonly (readonly string[])[] }
  | { readonly kind: "refused"; readonly instead: string }
  | { readonly kind: "usage"; readonly problem: string };

/**
 * Translates one pcs subcommand. `args` are the arguments after the subcommand's name, and `root`
 * is the current CIB.
 */
export type PcsSubcommand = (args: readonly string[], root: XmlElement) => PcsMeaning;
export type PcsSubcommands = Readonly<Record<string, PcsSubcommand>>;

export function statements(...lines: readonly (readonly string[])[]): PcsMeaning {
  return { kind: "statements", lines };
}

export function calls(...all: readonly (readonly string[])[]): PcsMeaning {
  return { kind: "calls", calls: all };
}

export function usage(problem: string): PcsMeaning {
  return { kind: "usage", problem };
}

export function refused(instead: string): PcsSubcommand {
  return () => ({ kind: "refused", instead });
}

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
