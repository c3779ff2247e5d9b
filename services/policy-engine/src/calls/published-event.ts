/** Events in the form in which they leave the policy-engine. */
import type { ClusterEvent } from "@quorate/core";
import { maskedEvent } from "@quorate/policy-engine";

/** Masks secrets, and adds `founding`, which makes ids unique and is stored once for all events. */
export function publishedEvent(stored: ClusterEvent, founding: string | null): ClusterEvent {
  const event = maskedEvent(stored);
  if (founding === null) return event;
  const { original } = event;
  const again = original === undefined ? {} : { original: { ...original, founding } };
  return { ...event, founding, ...again };
}
