/** Masks secrets in an event on its way to a log or a reader. Pure. */
import { type ClusterEvent, maskValue } from "@quorate/core";

/**
 * Returns a masked copy. Stored events stay unmasked, because they must be equal on nodes of all
 * versions.
 */
export function maskedEvent(event: ClusterEvent): ClusterEvent {
  if (event.type !== "node.attribute-changed") return event;
  const { name = "", value = "" } = event.data;
  const { text } = maskValue(name, value);
  if (value === "" || text === value) return event;
  const message = `${name} of ${event.node} is ${text}`;
  return { ...event, message, data: { ...event.data, value: text } };
}
