/** Prepares stored events for clients. */
import type { ClusterEvent } from "@quorate/core";
import { maskedEvent } from "@quorate/policy-engine";

/**
 * Masks the event's secrets and adds `founding`, a value chosen at the cluster's bootstrap that
 * makes event ids unique across clusters. The value is added here because it is stored once per
 * cluster, not in each event.
 */
export function publishedEvent(stored: ClusterEvent, founding: string | null): ClusterEvent {
  const event = maskedEvent(stored);
  if (founding === null) return event;
  const { original } = event;
  const again = original === undefined ? {} : { original: { ...original, founding } };
  return { ...event, founding, ...again };
}
