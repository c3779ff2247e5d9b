/** Calls a sink with one event at a time, although committed events and direct alarms overlap. */
import { reasonOf } from "@quorate/core";
import type { Delivery, DeliveryOutcome, EventSink } from "@quorate/notifier";

const lastDeliveries = new WeakMap<EventSink, Promise<DeliveryOutcome>>();

/** Never rejects. Every sink has a time limit, and each caller waits for its outcome. */
export function deliverTo(
  sink: EventSink | undefined,
  delivery: Delivery,
): Promise<DeliveryOutcome> {
  if (sink === undefined) return Promise.resolve({ kind: "misconfigured", reason: "no such sink" });
  const outcome = Promise.resolve(lastDeliveries.get(sink))
    .then(() => sink.deliver(delivery))
    .catch((error: unknown): DeliveryOutcome => ({ kind: "failed", reason: reasonOf(error) }));
  lastDeliveries.set(sink, outcome);
  return outcome;
}
