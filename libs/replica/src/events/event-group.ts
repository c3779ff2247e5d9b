/**
 * Which group or clone the resource of an event belongs to: recipients may ask for all of a group.
 */
import { type ClusterEvent, DOCUMENTS_LEVEL } from "@quorate/core";
import type { Replica } from "../state/replica.ts";
import { configuredId, resourceIndex } from "../state/resource-index.ts";

export function withGroup(replica: Replica, event: ClusterEvent): ClusterEvent {
  const { resource } = event;
  if (resource === null || replica.featureLevel < DOCUMENTS_LEVEL) return event; // as older programs
  const id = configuredId(resource);
  const group = resourceIndex(replica).topOf.get(id);
  return group === undefined || group === id ? event : { ...event, group };
}
