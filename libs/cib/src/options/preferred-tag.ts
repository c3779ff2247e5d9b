/**
 * `quorate-prefer-tag`, a meta-attribute of resources: they prefer the nodes that a tag of the CIB
 * names. Pacemaker takes it as any other meta-attribute, and does nothing with it.
 */
import { isNumber, parseScore } from "../values.ts";
import type { MetaName } from "./option-table.ts";

export const PREFER_TAG: MetaName = "quorate-prefer-tag";

export interface PreferredTag {
  readonly tag: string;
  readonly score: number;
}

const USUAL_SCORE = 100;

/** `ssd` or `ssd:500`. Null: the text means nothing. */
export function parsePreferredTag(text: string): PreferredTag | null {
  const [tag = "", score, more] = text.trim().split(":");
  if (tag === "" || more !== undefined) return null;
  if (score === undefined) return { tag, score: USUAL_SCORE };
  return isNumber(score) ? { tag, score: parseScore(score) } : null;
}
