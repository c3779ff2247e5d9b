/**
 * Limits retries for sinks, such as programs, that cannot distinguish temporary from permanent
 * failures. An event that fails several times in a row counts as refused.
 */
import type { DeliveryOutcome, EventSink } from "@quorate/notifier";

/**
 * Maximum number of delivery attempts per event. With the default backoff, these attempts take
 * about 15 seconds in total.
 */
const TRIES_MAX = 5;

export function withRetryLimit(sink: EventSink): EventSink {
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
