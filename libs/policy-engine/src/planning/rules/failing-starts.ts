/** After a failed start the cluster tries another node, so a prediction bans the node at once. */
import type { Amendment } from "@quorate/scheduler";
import type { Snapshot } from "./rule.ts";

export const FAILING_START = "its start there is assumed to fail";

export function bansOfFailingStarts({ facts }: Snapshot): readonly Amendment[] {
  return facts.failingStarts.map((place) => ({ ...place, kind: "ban", reason: FAILING_START }));
}
