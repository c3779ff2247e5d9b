/**
 * What the cluster tells of a recipient that has trouble: events as all others, which go to
 * everybody else too.
 */
import { type ClusterEvent, type EventSeverity, type EventType, eventId } from "@quorate/core";
import { type Route, toldTo } from "./routing.ts";

export interface Alarm {
  readonly type: Extract<EventType, `notifier.${string}`>;
  readonly severity: EventSeverity;
  readonly message: string;
  readonly data: Readonly<Record<string, string>>;
}

export interface Trouble {
  /** That was not delivered. */
  readonly event: ClusterEvent;
  /** In a row. */
  readonly failures: number;
  readonly reason: string;
}

const TYPE_MAX = 100;

export function failingAlarm(route: Route, trouble: Trouble): Alarm {
  const message = `deliveries to ${route.name} fail: ${trouble.reason}`;
  const alarm = errorOf(route, trouble, { type: "notifier.delivery-failing", message });
  // Nobody is left uninformed by a copy that is late
  return route.isCopy === true ? { ...alarm, severity: "warning" } : alarm;
}

export function deadLetterAlarm(route: Route, trouble: Trouble): Alarm {
  const event = toldTo(route, trouble.event);
  const type = event.type.slice(0, TYPE_MAX);
  const what = `event ${eventId(event)} (${type})`;
  const message = `${what} was given up for ${route.name}: ${trouble.reason}`;
  const alarm = errorOf(route, trouble, { type: "notifier.dead-letter", message });
  return { ...alarm, data: { ...alarm.data, type } };
}

export function endedAlarm(route: Route, trouble: Trouble): Alarm {
  const message = `${route.name} wants no more events, and gets none: ${trouble.reason}`;
  return errorOf(route, trouble, { type: "notifier.recipient-ended", message });
}

export function recoveredAlarm(route: Route, failures: number): Alarm {
  const after = failures === 0 ? "" : ` after ${failures} failures`;
  const message = `deliveries to ${route.name} work again${after}`;
  const data = { ...who(route), failures: String(failures) };
  return { type: "notifier.delivery-recovered", severity: "info", message, data };
}

export function repeatedAlarm(route: Route, first: ClusterEvent): Alarm {
  const id = eventId(first);
  const message = `${route.name} had lost events, and gets them again, from ${id} on`;
  return {
    type: "notifier.events-repeated",
    severity: "info",
    message,
    data: { ...who(route), first: id },
  };
}

function errorOf(
  route: Route,
  { event, failures, reason }: Trouble,
  what: Pick<Alarm, "type" | "message">,
): Alarm {
  const id = eventId(toldTo(route, event));
  const data = { ...who(route), event: id, failures: String(failures), reason };
  return { ...what, severity: "error", data };
}

function who({ name, sink = name }: Route): Readonly<Record<string, string>> {
  return { sink, recipient: name };
}
