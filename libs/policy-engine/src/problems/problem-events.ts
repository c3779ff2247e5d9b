/**
 * Builds the events about problems: an event when a problem begins or gets worse, and an event when
 * the problem is over.
 */
import { type Recorded, compareSeverities, conditionKey, entryOf } from "@quorate/health";
import { type Command, ownAlarm } from "@quorate/replica";

type Alarm = Omit<Extract<Command, { readonly kind: "alarm" }>, "requestId">;

/** Returns the events for the changes between `before` and `now`. */
export function problemEvents(
  before: readonly Recorded[],
  now: readonly Recorded[],
  atMs: number,
): readonly Alarm[] {
  const alerts = (list: readonly Recorded[]): ReadonlyMap<string, Recorded> =>
    new Map(list.filter(raisesAlert).map((one) => [conditionKey(one), one]));
  const [known, present] = [alerts(before), alerts(now)];
  const accepted = new Set(now.filter((one) => one.accepted !== undefined).map(conditionKey));
  const begun = [...present].filter(
    ([key, one]) => !known.has(key) || compareSeverities(one, known.get(key)!) < 0,
  );
  const ended = [...known].filter(([key]) => !present.has(key));
  return [
    ...begun.map(([, one]) => beginning(one, atMs)),
    ...ended.map(([key, one]) => end(one, accepted.has(key) ? "Accepted" : "Resolved", atMs)),
  ];
}

function raisesAlert(condition: Recorded): boolean {
  return condition.severity !== "info" && entryOf(condition).hasOwnEvents !== true;
}

function beginning(
  { kind, severity, node, resource, text, remedy, repeats }: Recorded,
  atMs: number,
): Alarm {
  const { type, data: facts } = ownAlarm("cluster.problem", { problem: kind });
  const data = { ...facts, ...(remedy && { remedy }), ...(repeats && { repeats }) };
  return { kind: "alarm", severity, atMs, type, data, node, resource, message: text };
}

function end({ kind, node, resource, text, sinceMs }: Recorded, verb: string, atMs: number): Alarm {
  const head = { kind: "alarm", severity: "info", atMs } as const;
  const lastedMs = Math.max(0, atMs - sinceMs);
  const message = `${verb} after ${durationText(lastedMs)}. The problem was: ${text}`;
  const facts = { problem: kind, lastedMs: String(lastedMs) };
  return { ...head, ...ownAlarm("cluster.problem-ended", facts), node, resource, message };
}

function durationText(ms: number): string {
  const seconds = Math.round(ms / 1_000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
