/**
 * Parses and prints crmsh scores: `inf`, `-inf`, a number, or the obsolete `advisory` and
 * `mandatory`.
 */

const OLD_WORDS: Readonly<Record<string, string>> = { advisory: "0", mandatory: "INFINITY" };

/** Returns the score in CIB notation, or null if the text is not a score. */
export function readScore(text: string): string | null {
  const word = text.toLowerCase();
  if (Object.hasOwn(OLD_WORDS, word)) return OLD_WORDS[word] ?? null;
  const [, sign] = /^([+-]?)inf(?:inity)?$/.exec(word) ?? [];
  if (sign !== undefined) return sign === "-" ? "-INFINITY" : "INFINITY";
  return /^[+-]?\d+$/.test(text) ? text : null;
}

export function scoreWord(score: string): string {
  return score.replace(/^(-?)INFINITY$/, "$1inf");
}
