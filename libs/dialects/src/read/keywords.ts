/** The token type and the keywords of crmsh statements. */
import { editDistance } from "@quorate/core";
import type { Place } from "@quorate/core";

/** One token of a statement, without its quotes. */
export interface Word {
  readonly text: string;
  /**
   * The token's position in the source text, or null if the token came from a command-line
   * argument.
   */
  readonly place: Place | null;
  readonly startsLine: boolean;
}

export const STATEMENT_WORDS: readonly string[] = [
  "node",
  "primitive",
  "rsc_template",
  "group",
  "clone",
  "ms",
  "master",
  "location",
  "colocation",
  "collocation",
  "order",
  "rsc_ticket",
  "property",
  "rsc_defaults",
  "op_defaults",
  "fencing_topology",
  "fencing-topology",
  "tag",
  "alert",
  "monitor",
  "modgroup",
  "delete",
  "xml",
];

/**
 * The keywords that start a clause of a statement. Such a keyword also ends the preceding list of
 * NAME=VALUE pairs.
 */
export const PART_WORDS: readonly string[] = [
  "params",
  "meta",
  "utilization",
  "attributes",
  "operations",
  "op",
  "op_params",
  "op_meta",
  "rule",
];

const LENGTH_MAX = 40;

/**
 * Returns the word in `known` of which `given` is probably a misspelling, or null if no word is
 * similar.
 */
export function nearestWord(given: string, known: Iterable<string>): string | null {
  if (given.length > LENGTH_MAX) return null;
  const plain = given.toLowerCase();
  const [nearest] = [...known]
    .map((word) => ({ word, distance: editDistance(word.toLowerCase(), plain) }))
    .filter(({ word, distance }) => distance <= Math.min(2, Math.floor(word.length / 3)))
    .toSorted((a, b) => a.distance - b.distance);
  return nearest?.word ?? null;
}

/** Returns the end of a message that suggests the nearest word, or "" if there is none. */
export function nearestWordHint(given: string, known: Iterable<string>): string {
  const nearest = nearestWord(given, known);
  return nearest === null ? "" : `; did you mean ${nearest}?`;
}
