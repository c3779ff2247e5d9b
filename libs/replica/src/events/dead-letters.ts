/**
 * Dead letters are events whose delivery to a recipient was abandoned. The outbox is trimmed
 * regularly, so dead letters are stored separately until someone redelivers or discards them.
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
/** The limit on the total text length of all dead letters. */
const CHARACTERS_MAX = 4 * 1_048_576;

/**
 * Stores the undelivered event that a dead-letter alarm refers to. Returns true if the alarm itself
 * should raise no event. That applies when the undelivered event came from a notifier, because each
 * failed delivery would otherwise create another event to deliver.
 */
export function keepDeadLetter(replica: Replica, id: LogIndex, alarm: Alarm): boolean {
  if (alarm.type !== "notifier.dead-letter" || replica.featureLevel < DOCUMENTS_LEVEL) return false;
  const { sink = "", recipient = "", event: known = "", type = "", reason = "" } = alarm.data;
  const event = findEvent(replica.outbox, known);
  if (event !== null) {
    const { deadLetters } = replica;
    const isSame = (letter: DeadLetter): boolean =>
      letter.recipient === recipient && eventPosition(letter.event) === eventPosition(event);
    // Another notifier may have reported the same undelivered event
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
  const message = `event ${id} (${type}) will be redelivered to ${recipient}, as requested by ${by}`;
  const data = { sink, recipient, event: id, type, by };
  const redelivered = draft("notifier.redelivery", "info", atMs, message, { data });
  return { ...redelivered, original: event };
}

/** Finds an event by the id that recipients see. A redelivered event keeps its original id. */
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
