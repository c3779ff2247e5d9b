/**
 * Parses the resource meta-attribute `quorate-prefer-tag`, which makes a resource prefer the nodes
 * in a CIB tag. Pacemaker accepts the attribute but ignores it.
 */
import { isNumber, parseScore } from "../values.ts";
import type { MetaName } from "./option-table.ts";

export const PREFER_TAG: MetaName = "quorate-prefer-tag";

export interface PreferredTag {
  readonly tag: string;
  readonly score: number;
}

const DEFAULT_SCORE = 100;

/** Parses `ssd` or `ssd:500`. Returns null if the text is invalid. */
export function parsePreferredTag(text: string): PreferredTag | null {
  const [tag = "", score, more] = text.trim().split(":");
  if (tag === "" || more !== undefined) return null;
  if (score === undefined) return { tag, score: DEFAULT_SCORE };
  return isNumber(score) ? { tag, score: parseScore(score) } : null;
}
