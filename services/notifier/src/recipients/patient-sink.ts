/**
 * For recipients that say no more than that something went wrong, as programs do: whether it was
 * this event or the moment shows when it is tried again, a few times.
 */
import type { DeliveryOutcome, EventSink } from "@quorate/notifier";

/** With the usual pauses about a quarter of a minute. */
const TRIES_MAX = 5;

export function patientSink(sink: EventSink): EventSink {
  let last = "";
  let failures = 0;
  return {
    ...sink,
    async deliver(delivery): Promise<DeliveryOutcome> {
      const outcome = await sink.deliver(delivery);
      if (outcome.kind !== "failed") return outcome;
      failures = delivery.id === last ? failures + 1 : 1;
      last = delivery.id;
      return failures < TRIES_MAX ? outcome : { kind: "refused", reason: outcome.reason };
    },
  };
}
