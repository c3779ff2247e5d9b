/**
 * Makes the probe of a deleted primitive due when the configuration no longer leaves it running. If
 * it was replaced by hand meanwhile, its users then need not stop.
 */
import type { Cib } from "@quorate/cib";
import { holdersOf } from "./holder-ledger.ts";
import type { Replica } from "./replica.ts";
import { outlookOf } from "./stop-outlook.ts";

/** Call when the configuration has changed from that of `before`, and before `rememberDeletion`. */
export function recheckDeleted(replica: Replica, before: Cib): void {
  const earlier = { cib: before, nodes: replica.nodes };
  for (const primitive of replica.deletions.flatMap(({ primitives }) => primitives)) {
    const isDue = holdersOf(replica.ledger, primitive.id).some(
      (holder) =>
        outlookOf(earlier, primitive, holder) === "abandoned" &&
        outlookOf(replica, primitive, holder) === "stopping",
    );
    if (isDue) replica.notes.rechecks.primitives.set(primitive.id, replica.transition);
  }
}
