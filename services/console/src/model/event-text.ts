/** The parts of an event that its row shows, and that a search finds. Pure. */
import type { ClusterEvent } from "@quorate/client";
import { isReservedEventType } from "@quorate/core";

export interface EventText {
  readonly message: string;
  /** The end of a long message, which is folded away. */
  readonly rest: string;
  /** The subject and the data of an alarm, which its message need not name. */
  readonly resource: string | null;
  readonly facts: readonly string[];
}

const FOLDED_FROM = 500;
const SHOWN_LENGTH = 300;

export function eventText({ type, message, resource, node, data }: ClusterEvent): EventText {
  const isAlarm = type === "resource.alarm" || !isReservedEventType(type);
  const pairs = Object.entries({ ...(node !== null && { node }), ...data });
  const cut = message.length < FOLDED_FROM ? message.length : foldPosition(message);
  return {
    message: message.slice(0, cut),
    rest: message.slice(cut).trimStart(),
    resource: isAlarm ? resource : null,
    facts: isAlarm ? pairs.map((pair) => pair.join("=")) : [],
  };
}

/** True if the event has each word, in any case. */
export function hasWords(event: ClusterEvent, words: string): boolean {
  const { type, message, node, resource } = event;
  const text = [type, message, node, resource, ...eventText(event).facts].join(" ").toLowerCase();
  return words
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

/** Folds between words, and not inside a quoted command. */
function foldPosition(message: string): number {
  const head = /^(?:[^`]|`[^`]*`)*(?=\s)/.exec(message.slice(0, SHOWN_LENGTH))?.[0] ?? "";
  return head.length > SHOWN_LENGTH / 2 ? head.length : SHOWN_LENGTH;
}
