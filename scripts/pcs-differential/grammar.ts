/** Draws text from a grammar. */
import type { Prng } from "@quorate/core";

/** The alternatives of each name, separated by `|`. */
export type Grammar = Readonly<Record<string, string>>;

/** Replaces each `<name>` by one of the alternatives of that name, until none is left. */
export function expand(text: string, grammar: Grammar, random: Prng): string {
  return text.replaceAll(/<(\w+)>/g, (_, name: string) => {
    const alternatives = (grammar[name] ?? "").split("|");
    return expand((alternatives[random.below(alternatives.length)] ?? "").trim(), grammar, random);
  });
}
