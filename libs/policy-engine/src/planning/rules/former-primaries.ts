/** Starts what remains of a promotable clone where its primary ran. A replica may lack commits. */
import type { Amendment } from "@quorate/scheduler";
import { isSingle, topOf } from "../../resource-state/related-resources.ts";
import type { Snapshot } from "./rule.ts";

export function preferFormerPrimaries({ facts, resources }: Snapshot): readonly Amendment[] {
  return facts.lastPrimaries
    .filter(({ resource }) => isSingle(resources, topOf(resources, resource)))
    .map((place) => ({ ...place, kind: "prefer", reason: "its last primary ran there" }));
}
