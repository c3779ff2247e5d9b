/**
 * Which types of events people and scripts may raise. What the cluster says of itself is believed,
 * by people and by programs, so nobody else may say it.
 */
import { EVENT_CATALOGUE } from "./event-catalogue.ts";

/** Families in which only the cluster knows what happened. */
const OWN_FAMILIES: ReadonlySet<string> = new Set([
  "cib",
  "dc",
  "fencing",
  "notifier",
  "policy",
  "quorum",
  "transition",
]);

/** In the other families others have something to say too, for example `node.too-hot`. */
const OWN_TYPES: ReadonlySet<string> = new Set(Object.keys(EVENT_CATALOGUE));

const ALARM_TYPE_LENGTH_MAX = 200;
const SHOWN_MAX = 60;

/** Why nobody outside the cluster may raise an event of this type; null: everybody may. */
export function flawOfAlarmType(type: string): string | null {
  const shown = JSON.stringify(type.length > SHOWN_MAX ? `${type.slice(0, SHOWN_MAX)}…` : type);
  // It becomes a part of a subject of the bus
  const parts = type.split(".");
  if (parts.includes("") || /[\s\p{Cc}\p{Cf}*>]/u.test(type)) {
    return `the type ${shown} is no name: use words joined by dots, such as resource.alarm, without spaces, "*" and ">"`;
  }
  if (type.length > ALARM_TYPE_LENGTH_MAX) {
    return `the type ${shown} has ${type.length} characters; ${ALARM_TYPE_LENGTH_MAX} is the most`;
  }
  if (!isOwnEventType(type)) return null;
  return `${type} is said by the cluster itself only: use resource.alarm, or a type of your own such as storage.disk-full`;
}

/** Whatever its case: people would read it as the same. */
export function isOwnEventType(type: string): boolean {
  const known = type.toLowerCase();
  return OWN_FAMILIES.has(known.split(".")[0] ?? "") || OWN_TYPES.has(known);
}
