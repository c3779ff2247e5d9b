/** Formats notification recipients and dead letters (undeliverable notifications) as text. Pure. */
import type { DeadLetterStatus, RecipientStatus, SilenceStatus } from "@quorate/client";
import { ALL_EVENTS, eventFilterText } from "@quorate/core";
import type { TimeText, Times } from "@quorate/terminal";

const NAME_WIDTH_MAX = 30;

/** Renders a heading per recipient, followed by its filter, last error and silences. */
export function recipientLines(
  recipients: readonly RecipientStatus[],
  times: Times,
  nowMs: number,
): readonly string[] {
  const width = (texts: readonly string[]): number =>
    Math.min(NAME_WIDTH_MAX, Math.max(...texts.map(({ length }) => length)));
  const names = width(recipients.map(({ name }) => name));
  const kinds = width(recipients.map(({ kind }) => kind));
  return recipients.flatMap((recipient) => {
    const { name, kind, later, reason, silences } = recipient;
    const head = `${name.padEnd(names)}  ${kind.padEnd(kinds)}  ${stateText(recipient, times, nowMs)}`;
    const about = [
      ...getsLines(recipient),
      ...(later.length === 0 ? [] : [`delayed: ${later.join("; ")}`]),
      ...(reason === "" ? [] : [reason]),
      ...silences.map((silence) => silenceText(silence, times, nowMs)),
    ];
    return [head, ...about.map((line) => `  ${line}`)];
  });
}

function getsLines({ kind, gets, isClusterWide }: RecipientStatus): readonly string[] {
  if (kind === "unknown") return [];
  const what = kind === "heartbeat" ? "heartbeats" : eventFilterText(gets);
  return [`gets ${what}${isClusterWide === true ? "; cluster-wide" : ""}`];
}

function stateText(
  { state, sinceMs, waiting, deadLetters, silences }: RecipientStatus,
  { moment }: Times,
  nowMs: number,
): string {
  const since = sinceMs === null ? "" : ` since ${moment(sinceMs, nowMs)}`;
  const untilMs = Math.max(...silences.filter(isOfAll).map((silence) => silence.untilMs));
  const ok = Number.isFinite(untilMs) ? `silenced until ${moment(untilMs, nowMs)}` : "ok";
  const words = {
    ok,
    failing: `FAILING${since}`,
    ended: `ENDED${since}`,
    incomplete: "MISSING ON SOME NODES",
  };
  const counts = [
    ...(waiting === 0 ? [] : [`${waiting} waiting`]),
    ...(deadLetters === 0 ? [] : [`${deadLetters} undelivered`]),
  ];
  return [words[state], ...counts].join(", ");
}

function isOfAll({ events }: SilenceStatus): boolean {
  return eventFilterText(events) === ALL_EVENTS;
}

function silenceText(
  { untilMs, events, reason, by }: SilenceStatus,
  { moment }: Times,
  nowMs: number,
): string {
  const what = eventFilterText(events);
  const which = what === ALL_EVENTS ? "" : ` for ${what}`;
  return `silenced${which} until ${moment(untilMs, nowMs)} by ${by}: ${reason}`;
}

export function deadLetterLines(
  letters: readonly DeadLetterStatus[],
  time: TimeText,
): readonly string[] {
  return letters.flatMap(({ id, recipient, reason, atMs, event }) => [
    `${id}  ${recipient}  ${time(atMs)}`,
    `  ${event.type}: ${event.message}`,
    `  ${reason}`,
  ]);
}
