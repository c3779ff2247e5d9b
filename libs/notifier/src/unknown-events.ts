/**
 * Finds the patterns of a recipient's filter that seem to mean an event of the cluster, and match
 * none.
 */
import { similarName } from "@quorate/cib";
import { eventKinds } from "@quorate/core";
import { matchesPattern } from "./routing.ts";

/** A pattern in a family of its own, such as `storage.*`, is meant for a site's alarms. */
export function unknownEventTexts(patterns: readonly string[]): readonly string[] {
  const types = eventKinds().map(([type]) => type);
  return patterns
    .filter((pattern) => !types.some((type) => matchesPattern(pattern, type)))
    .flatMap((pattern) => {
      const lower = pattern.toLowerCase();
      const family = types.filter((type) => familyOf(type) === familyOf(lower));
      const similar = similarName(lower, new Set(types));
      if (similar === null && family.length === 0) return [];
      const hint =
        similar === null ? `. Its family has ${family.join(", ")}` : `; did you mean ${similar}?`;
      return `the cluster has no event ${pattern}${hint}`;
    });
}

function familyOf(type: string): string {
  return type.split(".")[0]!;
}
