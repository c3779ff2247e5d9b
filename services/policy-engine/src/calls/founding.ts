/**
 * Events as they leave the policy-engine: with what makes their ids unique, which is stored once
 * for all.
 */
import type { ClusterEvent } from "@quorate/core";

/** `founding`: of the replica. */
export function withFounding(event: ClusterEvent, founding: string | null): ClusterEvent {
  if (founding === null) return event;
  const { original } = event;
  const again = original === undefined ? {} : { original: { ...original, founding } };
  return { ...event, founding, ...again };
}
