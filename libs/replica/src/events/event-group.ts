/** Tags an event with its resource's group or clone, so that recipients can filter by group. */
import { type ClusterEvent, DOCUMENTS_LEVEL } from "@quorate/core";
import type { Replica } from "../state/replica.ts";
import { configuredId, resourceIndex } from "../state/resource-index.ts";

export function withGroup(replica: Replica, event: ClusterEvent): ClusterEvent {
  const { resource } = event;
  // older versions add no group, and all replicas must stay equal
  if (resource === null || replica.featureLevel < DOCUMENTS_LEVEL) return event;
  const id = configuredId(resource);
  const group = resourceIndex(replica).topOf.get(id);
  return group === undefined || group === id ? event : { ...event, group };
}
