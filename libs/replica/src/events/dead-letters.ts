/**
 * Events that a recipient will not take, and that were given up for it. They are kept until
 * somebody has them delivered again or forgets them, as the outbox forgets its events.
 */
import {
  type ClusterEvent,
  DOCUMENTS_LEVEL,
  type LogIndex,
  eventId,
  eventPosition,
} from "@quorate/core";
import type { Command } from "../state/command.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import type { Applied, DeadLetter, Replica } from "../state/replica.ts";

type Alarm = Extract<Command, { kind: "alarm" }>;
type TakeLetters = Extract<Command, { kind: "letters" }>;

const LETTERS_MAX = 1_000;
/** Of their texts. */
const CHARACTERS_MAX = 4 * 1_048_576;

/**
 * Keeps the event that an alarm of the notifier gives up. True: nobody is to be told, for that
 * event was news of a recipient itself, and news of news that is not taken either would never end.
 */
export function keepDeadLetter(replica: Replica, id: LogIndex, alarm: Alarm): boolean {
  if (alarm.type !== "notifier.dead-letter" || replica.featureLevel < DOCUMENTS_LEVEL) return false;
  const { sink = "", recipient = "", event: known = "", type = "", reason = "" } = alarm.data;
  const event = findEvent(replica.outbox, known);
  if (event !== null) {
    const { deadLetters } = replica;
    const isSame = (letter: DeadLetter): boolean =>
      letter.recipient === recipient && eventPosition(letter.event) === eventPosition(event);
    // Another notifier has tried it as well
    const others = deadLetters.filter((letter) => !isSame(letter));
    const letter = { id, sink, recipient, reason, atMs: alarm.atMs, event };
    deadLetters.splice(0, Infinity, ...newestOf([...others, letter]));
  }
  return (event?.type ?? type).startsWith("notifier.");
}

export function applyLetters(replica: Replica, command: TakeLetters): Applied {
  const { ids, forget, by, atMs } = command;
  const wanted = new Set(ids);
  const taken = replica.deadLetters.filter(({ id }) => wanted.has(id));
  const left = replica.deadLetters.filter(({ id }) => !wanted.has(id));
  replica.deadLetters.splice(0, Infinity, ...left);
  const events = forget ? [] : taken.map((letter) => redelivery(replica, letter, { by, atMs }));
  return { events, error: null };
}

function redelivery(
  { founding }: Replica,
  { sink, recipient, event }: DeadLetter,
  { by, atMs }: Pick<TakeLetters, "by" | "atMs">,
): EventDraft {
  const { type } = event;
  const id = eventId(founding === null ? event : { ...event, founding });
  const message = `event ${id} (${type}) goes to ${recipient} again (${by})`;
  const data = { sink, recipient, event: id, type, by };
  const redelivered = draft("notifier.redelivery", "info", atMs, message, { data });
  return { ...redelivered, original: event };
}

/** `id`: as recipients know it. One that was delivered again is known by its first place. */
function findEvent(outbox: readonly ClusterEvent[], id: string): ClusterEvent | null {
  const [place] = id.split("-");
  const matches = (event: ClusterEvent | undefined): boolean =>
    event !== undefined && eventPosition(event) === place;
  const found = outbox.findLast((event) => matches(event) || matches(event.original));
  return found?.original ?? found ?? null;
}

function newestOf(letters: readonly DeadLetter[]): readonly DeadLetter[] {
  let size = 0;
  const isTooMuch = (letter: DeadLetter): boolean => (size += sizeOf(letter)) > CHARACTERS_MAX;
  const oldest = letters.findLastIndex(isTooMuch) + 1;
  return letters.slice(Math.max(oldest, letters.length - LETTERS_MAX));
}

function sizeOf({ reason, event }: DeadLetter): number {
  const facts = Object.entries(event.data).flat();
  return [reason, event.message, ...facts].reduce((sum, { length }) => sum + length, 0);
}
