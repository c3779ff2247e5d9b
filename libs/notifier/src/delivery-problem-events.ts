/**
 * Events that the notifier raises about delivery problems. They are routed to recipients like any
 * other event.
 */
import { type ClusterEvent, type EventSeverity, type EventType, eventId } from "@quorate/core";
import { type Route, eventToDeliver } from "./routing.ts";

export interface Alarm {
  readonly type: Extract<EventType, `notifier.${string}`>;
  readonly severity: EventSeverity;
  readonly message: string;
  readonly data: Readonly<Record<string, string>>;
}

export interface DeliveryFailure {
  /** The event that could not be delivered. */
  readonly event: ClusterEvent;
  /** Number of consecutive failures. */
  readonly failures: number;
  readonly reason: string;
}

const TYPE_MAX = 100;

export function failingAlarm(route: Route, failure: DeliveryFailure): Alarm {
  const message = `deliveries to ${route.name} are failing: ${failure.reason}`;
  const alarm = errorOf(route, failure, { type: "notifier.delivery-failing", message });
  // A failure of the event archive is only a warning, because the other recipients still get the
  // events.
  return route.isCopy === true ? { ...alarm, severity: "warning" } : alarm;
}

export function deadLetterAlarm(route: Route, failure: DeliveryFailure): Alarm {
  const event = eventToDeliver(route, failure.event);
  const type = event.type.slice(0, TYPE_MAX);
  const what = `event ${eventId(event)} (${type})`;
  const message = `gave up delivering ${what} to ${route.name}: ${failure.reason}`;
  const alarm = errorOf(route, failure, { type: "notifier.dead-letter", message });
  return { ...alarm, data: { ...alarm.data, type } };
}

export function endedAlarm(route: Route, failure: DeliveryFailure): Alarm {
  const message = `${route.name} has unsubscribed and gets no more events: ${failure.reason}`;
  return errorOf(route, failure, { type: "notifier.recipient-ended", message });
}

export function recoveredAlarm(route: Route, failures: number): Alarm {
  const after = failures === 0 ? "" : ` after ${failures} failures`;
  const message = `deliveries to ${route.name} have recovered${after}`;
  const data = { ...recipientFields(route), failures: String(failures) };
  return { type: "notifier.delivery-recovered", severity: "info", message, data };
}

export function repeatedAlarm(route: Route, first: ClusterEvent): Alarm {
  const id = eventId(first);
  const message = `${route.name} lost events; resending them, starting at ${id}`;
  return {
    type: "notifier.events-repeated",
    severity: "info",
    message,
    data: { ...recipientFields(route), first: id },
  };
}

function errorOf(
  route: Route,
  { event, failures, reason }: DeliveryFailure,
  what: Pick<Alarm, "type" | "message">,
): Alarm {
  const id = eventId(eventToDeliver(route, event));
  const data = { ...recipientFields(route), event: id, failures: String(failures), reason };
  return { ...what, severity: "error", data };
}

function recipientFields({ name, sink = name }: Route): Readonly<Record<string, string>> {
  return { sink, recipient: name };
}
