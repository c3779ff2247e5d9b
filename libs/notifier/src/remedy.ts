/**
 * Adds the fact `remedy` to the events that need an administrator. It is added on delivery, so that
 * events from older versions get it too, and the replicated state does not depend on its wording.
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
  return { ...event, data: { remedy: ownRemedy(event) ?? adviceFor(event), ...event.data } };
}

/** The text of a problem says what is wrong, and most continue with what to type. */
function ownRemedy({ type, message }: ClusterEvent): string | null {
  if (type !== "cluster.problem") return null;
  const [, ...later] = message.split(/(?<=\.) (?=[A-Z])/);
  const first = later.findIndex((sentence) => /\brun:? `?(quorate|systemctl) /i.test(sentence));
  return first === -1 ? null : later.slice(first).join(" ");
}
