/** Masks the secrets in an event before the event is logged or sent to a client. */
import { type ClusterEvent, maskValue } from "@quorate/core";

/**
 * Returns a copy of the event with secrets masked. Stored events stay unmasked, because the
 * replicated state must be equal on nodes of all versions.
 */
export function maskedEvent(event: ClusterEvent): ClusterEvent {
  if (event.type !== "node.attribute-changed") return event;
  const { name = "", value = "", oldValue } = event.data;
  const mask = (text: string): string => (text === "" ? "" : maskValue(name, text).text);
  const old = oldValue === undefined ? {} : { oldValue: mask(oldValue) };
  const data = { ...event.data, value: mask(value), ...old };
  const message =
    data.value === value ? event.message : `${name} of ${event.node} is ${data.value}`;
  return { ...event, message, data };
}
