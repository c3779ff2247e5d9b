/**
 * Formats an event's data fields for people. For example, `fencingMs: 21400` becomes "Fencing" and
 * "21 s".
 */
import { type ClusterEvent, EVENT_CATALOGUE } from "@quorate/core";

export type Fact = readonly [name: string, value: string];

const MILLISECONDS = /Ms$/;
/**
 * A data field is omitted if the event's message already contains its value, but only if the value
 * has at least this length. A shorter value may match by coincidence.
 */
const REPEATED_LENGTH_MIN = 12;

/**
 * Returns the event's data fields in the order of the event catalogue, omitting values that the
 * event's message already contains.
 */
export function readableFacts({ type, message, data }: ClusterEvent): readonly Fact[] {
  const kinds: Readonly<Record<string, { readonly facts: object }>> = EVENT_CATALOGUE;
  const known = Object.hasOwn(kinds, type) ? Object.keys(kinds[type]?.facts ?? {}) : [];
  const others = Object.keys(data).toSorted();
  return [...new Set([...known, ...others])].flatMap((name) => {
    const value = Object.hasOwn(data, name) ? (data[name] ?? "") : "";
    const isInMessage = value.length >= REPEATED_LENGTH_MIN && message.includes(value);
    return value === "" || isInMessage
      ? []
      : [[nameInWords(name), valueInWords(name, value)] as const];
  });
}

export function timeInWords(atMs: number): string {
  const [date = "", time = ""] = new Date(atMs).toISOString().split("T");
  return `${date} ${time.slice(0, "hh:mm:ss".length)} UTC`;
}

function nameInWords(name: string): string {
  const words = name
    .replace(MILLISECONDS, "")
    .replaceAll(/(?<=[a-z])[A-Z]/g, (sign) => ` ${sign.toLowerCase()}`);
  return words.charAt(0).toUpperCase() + words.slice(1);
}

function valueInWords(name: string, value: string): string {
  if (!MILLISECONDS.test(name) || !/^\d{1,15}$/.test(value)) return value;
  const ms = Number(value);
  if (ms < 10_000) return `${ms} ms`;
  const seconds = Math.round(ms / 1_000);
  return seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}
