/** Prepares stored events for clients. */
import type { ClusterEvent } from "@quorate/core";
import { maskedEvent } from "@quorate/policy-engine";

/**
 * Masks secrets and adds `founding`, the bootstrap stamp that makes event ids unique. It is stored
 * once, not in each event.
 */
export function publishedEvent(stored: ClusterEvent, founding: string | null): ClusterEvent {
  const event = maskedEvent(stored);
  if (founding === null) return event;
  const { original } = event;
  const again = original === undefined ? {} : { original: { ...original, founding } };
  return { ...event, founding, ...again };
}
