/** Masks the secrets in an event before the event is logged or sent to a client. */
import { type ClusterEvent, maskValue } from "@quorate/core";

/**
 * Returns a copy of the event with secrets masked. Stored events stay unmasked, because the
 * replicated state must be equal on nodes of all versions.
 */
export function maskedEvent(event: ClusterEvent): ClusterEvent {
  if (event.type !== "node.attribute-changed") return event;
  const { name = "", value = "" } = event.data;
  const { text } = maskValue(name, value);
  if (value === "" || text === value) return event;
  const message = `${name} of ${event.node} is ${text}`;
  return { ...event, message, data: { ...event.data, value: text } };
}
