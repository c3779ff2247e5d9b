/**
 * Validates the types of events that users and scripts raise. The types that the cluster emits
 * itself are reserved, so that those events cannot be forged.
 */
import { EVENT_CATALOGUE } from "./event-catalogue.ts";

/** Users may not raise any event type that begins with one of these family names. */
const RESERVED_FAMILIES: ReadonlySet<string> = new Set([
  "cib",
  "dc",
  "fencing",
  "notifier",
  "policy",
  "quorum",
  "transition",
]);

/**
 * Outside the reserved families, only the types in the event catalogue are reserved. For example,
 * `node.too-hot` is allowed.
 */
const RESERVED_TYPES: ReadonlySet<string> = new Set(Object.keys(EVENT_CATALOGUE));

const ALARM_TYPE_LENGTH_MAX = 200;
const SHOWN_MAX = 60;

/** Returns the reason why users may not raise this event type, or null if they may. */
export function alarmTypeError(type: string): string | null {
  const shown = JSON.stringify(type.length > SHOWN_MAX ? `${type.slice(0, SHOWN_MAX)}…` : type);
  // The type becomes part of a NATS subject.
  const parts = type.split(".");
  if (parts.includes("") || /[\s\p{Cc}\p{Cf}*>]/u.test(type)) {
    return `invalid event type ${shown}: use words joined by dots, such as resource.alarm, without spaces, "*" or ">"`;
  }
  if (type.length > ALARM_TYPE_LENGTH_MAX) {
    return `the type ${shown} has ${type.length} characters; the limit is ${ALARM_TYPE_LENGTH_MAX}`;
  }
  if (!isReservedEventType(type)) return null;
  return `${type} is reserved for the cluster: use resource.alarm, or a type of your own such as storage.disk-full`;
}

/**
 * True if only the cluster may emit events of this type. Case is ignored, so that `Node.Lost`
 * cannot be mistaken for `node.lost`.
 */
export function isReservedEventType(type: string): boolean {
  const known = type.toLowerCase();
  return RESERVED_FAMILIES.has(known.split(".")[0] ?? "") || RESERVED_TYPES.has(known);
}
