/**
 * Adds the fact `remedy` to the events that need an administrator, unless they carry their own. It
 * is added on delivery, so that events that are already stored get it too.
 */
import type { ClusterEvent } from "@quorate/core";
import { adviceFor } from "./troubleshooting-advice.ts";

/** The faults that the cluster cannot repair by itself. */
const LASTING: ReadonlySet<string> = new Set([
  "cluster.problem",
  "cluster.recovered",
  "fencing.contradicted",
  "fencing.failed",
  "fencing.unfencing-failed",
  "fencing.unproven",
  "notifier.dead-letter",
  "notifier.delivery-failing",
  "notifier.events-dropped",
  "notifier.recipient-ended",
  "policy.undecided",
  "quorum.replica-differed",
]);

export function withRemedy(event: ClusterEvent): ClusterEvent {
  if (!LASTING.has(event.type)) return event;
  return { ...event, data: { remedy: adviceFor(event), ...event.data } };
}
