/** Prepares stored events for clients. */
import type { ClusterEvent } from "@quorate/core";
import { maskedEvent } from "@quorate/policy-engine";

export interface Audience {
  /** A value chosen at the cluster's bootstrap, which makes event ids unique across clusters. */
  readonly founding: string | null;
  /** False for a reader whose role hides parts of the CIB. */
  readonly seesValues: boolean;
}

const SUMMARY_LENGTH_MAX = 200;
/** A shorter silence is the usual time that it takes to notice a loss. */
const LONG_SILENCE_MS = 5_000;

/** Masks the event's secrets, and adds `founding`, which is stored once and not in each event. */
export function publishedEvent(stored: ClusterEvent, audience: Audience): ClusterEvent {
  const { founding, seesValues } = audience;
  const event = withOutage(withChanges(maskedEvent(stored), seesValues));
  const again =
    event.original === undefined ? {} : { original: publishedEvent(event.original, audience) };
  return { ...event, ...(founding === null ? {} : { founding }), ...again };
}

/**
 * Adds the whole outage to the message of a failover. The stored message counts from when the node
 * was declared lost, which for one of two nodes may be as late as `quorate fence confirm`.
 */
function withOutage(event: ClusterEvent): ClusterEvent {
  const { silentMs = "", elapsedMs = "", from = "" } = event.data;
  const isLong = Number(silentMs) >= LONG_SILENCE_MS;
  if (event.type !== "group.failover-completed" || !isLong) return event;
  const seconds = Math.round((Number(silentMs) + Number(elapsedMs)) / 1_000);
  return { ...event, message: `${event.message}, and ${seconds} s after ${from} fell silent` };
}

/** Adds the values of a CIB change to the message, or removes them from the event. */
function withChanges(event: ClusterEvent, seesValues: boolean): ClusterEvent {
  if (event.type !== "cib.changed") return event;
  const { changes, ...data } = event.data;
  if (changes === undefined || !seesValues) return { ...event, data };
  const isShort = changes.length <= SUMMARY_LENGTH_MAX;
  const summary = isShort
    ? changes
    : `${changes.slice(0, changes.lastIndexOf(" ", SUMMARY_LENGTH_MAX))} ...`;
  return {
    ...event,
    message: `${data["by"]} changed the CIB to version ${data["version"]}: ${summary}`,
  };
}
