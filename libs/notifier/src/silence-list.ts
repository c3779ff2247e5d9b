/**
 * Name of the replicated document that lists the silences (periods in which notifications are
 * suppressed). Expired silences stay in the document for a day, because a notifier that takes over
 * needs them to summarise the suppressed events.
 */
import type { WallMs } from "@quorate/core";
import type { Silence } from "./silence.ts";

export const SILENCES_DOCUMENT = "silences";
export const SILENCES_MAX = 200;
const KEPT_MS = 86_400_000;

/** Returns an empty list if the document is missing (`text` is null) or unreadable. */
export function parseSilences(text: string | null): readonly Silence[] {
  if (text === null) return [];
  try {
    const read: unknown = JSON.parse(text);
    return Array.isArray(read) ? read.filter(isSilence) : [];
  } catch {
    return [];
  }
}

export function silencesText(silences: readonly Silence[]): string {
  return `${JSON.stringify(silences, null, 2)}\n`;
}

export function inForce({ fromMs, untilMs }: Silence, nowMs: WallMs): boolean {
  return fromMs <= nowMs && nowMs < untilMs;
}

/**
 * Adds a silence to the list. If an active silence has the same recipients and filters, that
 * silence is updated instead.
 */
export function withSilence(
  silences: readonly Silence[],
  added: Silence,
  nowMs: WallMs,
): readonly Silence[] {
  const kept = silences.filter(({ untilMs }) => untilMs > nowMs - KEPT_MS);
  const isSame = (one: Silence): boolean =>
    inForce(one, nowMs) && subjectOf(one) === subjectOf(added);
  const present = kept.find(isSame);
  if (present === undefined) return [...kept, added];
  const { id, fromMs } = present;
  return kept.map((one) => (one === present ? { ...added, id, fromMs } : one));
}

/** Sets the end time of every active silence that matches the predicate `isMeant` to `nowMs`. */
export function endSilences(
  silences: readonly Silence[],
  isMeant: (silence: Silence) => boolean,
  nowMs: WallMs,
): readonly Silence[] {
  return silences.map((one) =>
    inForce(one, nowMs) && isMeant(one) ? { ...one, untilMs: nowMs } : one,
  );
}

function subjectOf({ recipients, types, nodes, resources }: Silence): string {
  return JSON.stringify([recipients, types ?? [], nodes ?? [], resources ?? []]);
}

function isSilence(value: unknown): value is Silence {
  const { id, recipients, fromMs, untilMs, types, nodes, resources } = (value ??
    {}) as Partial<Silence>;
  const lists = [types, nodes, resources];
  return (
    typeof id === "string" &&
    Array.isArray(recipients) &&
    typeof fromMs === "number" &&
    typeof untilMs === "number" &&
    lists.every((list) => list === undefined || Array.isArray(list))
  );
}
