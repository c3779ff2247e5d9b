/**
 * Builds the events about problems: an event when a problem begins or gets worse, and an event when
 * the problem is over.
 */
import { type Finding, type Problem, problemKey } from "@quorate/core";
import { type Command, ownAlarm } from "@quorate/replica";

type Alarm = Omit<Extract<Command, { readonly kind: "alarm" }>, "requestId">;

/** Problems of these kinds have dedicated event types. */
const HAVE_OWN_EVENTS: ReadonlySet<Finding["kind"]> = new Set(["fencing", "old-store"]);

/** Returns the events for the changes between `before` and `now`. */
export function problemEvents(
  before: readonly Problem[],
  now: readonly Problem[],
  atMs: number,
): readonly Alarm[] {
  const known = new Map(before.map((problem) => [problemKey(problem), problem]));
  const present = new Set(now.map(problemKey));
  const begun = now.filter((problem) => {
    const old = known.get(problemKey(problem));
    return old === undefined || (old.severity === "warning" && problem.severity === "critical");
  });
  const ended = before.filter((problem) => !present.has(problemKey(problem)));
  const needsEvent = ({ kind }: Problem): boolean => !HAVE_OWN_EVENTS.has(kind);
  return [
    ...begun.filter(needsEvent).map((problem) => beginning(problem, atMs)),
    ...ended.filter(needsEvent).map((problem) => end(problem, atMs)),
  ];
}

function beginning({ kind, severity, node, resource, text }: Problem, atMs: number): Alarm {
  const head = { kind: "alarm", severity, atMs } as const;
  const event = ownAlarm("cluster.problem", { problem: kind });
  return { ...head, ...event, node, resource, message: text };
}

function end({ kind, node, resource, text, sinceMs }: Problem, atMs: number): Alarm {
  const head = { kind: "alarm", severity: "info", atMs } as const;
  const lastedMs = Math.max(0, atMs - sinceMs);
  const message = `Resolved after ${durationText(lastedMs)}. The problem was: ${text}`;
  const facts = { problem: kind, lastedMs: String(lastedMs) };
  return { ...head, ...ownAlarm("cluster.problem-ended", facts), node, resource, message };
}

function durationText(ms: number): string {
  const seconds = Math.round(ms / 1_000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}
