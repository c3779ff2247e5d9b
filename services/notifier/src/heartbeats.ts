/**
 * Sends the heartbeats to dead man's switches. Only the notifier that delivers committed events
 * sends them, so they stop if all nodes are down, if there is no DC, or if no notifier works.
 */
import { type ClusterEvent, eventId } from "@quorate/core";
import type { Alarm, DeliveryInput } from "@quorate/notifier";
import type { Clock, Logger } from "@quorate/runtime";
import { sleep } from "@quorate/runtime/timer";
import { deliverTo } from "./recipients/deliver-to.ts";
import type { Recipient } from "./recipients/recipient.ts";

export interface HeartbeatParts {
  readonly node: string;
  readonly clock: Clock;
  readonly log: Logger;
  readonly raise: (alarm: Alarm) => Promise<void>;
  /** Passes each outcome to the delivery core, which reports whether this node reaches the sink. */
  readonly post: (input: DeliveryInput) => void;
  /** The recipients that were last reported as failing. Updated here. */
  readonly failing: Set<string>;
  readonly end: AbortSignal;
}

/** A failed heartbeat is repeated this soon, so that one lost request pages nobody. */
const RETRY_MS = 5_000;
/** The failures in a row after which the other recipients are told. */
const FAILURES_MAX = 3;

/** Sends heartbeats until `end` is aborted. Does nothing for other recipients. Never rejects. */
export async function sendHeartbeats(recipient: Recipient, parts: HeartbeatParts): Promise<void> {
  const { route, sink, heartbeatMs } = recipient;
  const { log, end } = parts;
  if (heartbeatMs === undefined) return;
  for (let failures = 0; !end.aborted;) {
    const event = heartbeat(parts);
    const startedMs = parts.clock.nowMs();
    const outcome = await deliverTo(sink, { event, id: eventId(event) });
    if (end.aborted) return;
    const reason = "reason" in outcome ? outcome.reason : null;
    if (reason !== null) log.warn({ sink: route.name, reason }, "heartbeat not delivered");
    await report({ name: route.name, failures, reason, id: eventId(event) }, parts);
    const isFailing = parts.failing.has(route.name);
    parts.post({ kind: "pinged", recipient: route.name, outcome, startedMs, isFailing });
    failures = reason === null ? 0 : failures + 1;
    const isRetry = failures > 0 && failures < FAILURES_MAX;
    const waitMs = isRetry ? Math.min(heartbeatMs, RETRY_MS) : heartbeatMs;
    await sleep(waitMs, { signal: end, ref: false }).catch(() => {});
  }
}

function heartbeat({ node, clock }: HeartbeatParts): ClusterEvent {
  const atMs = clock.wallMs();
  const id = { index: 0, ordinal: 0, founding: `${node}-${Math.round(atMs).toString(36)}` };
  const message = `The cluster has a DC, and ${node} delivers its alerts`;
  const about = { type: "notifier.heartbeat", severity: "info", node, resource: null } as const;
  return { ...id, ...about, atMs, message, data: {} };
}

interface Attempt {
  readonly name: string;
  readonly id: string;
  /** The failures in a row before this attempt. */
  readonly failures: number;
  /** Why this attempt failed, or null. */
  readonly reason: string | null;
}

/** Reports a change between working and failing. The next attempt repeats a report that fails. */
async function report(attempt: Attempt, { failing, raise }: HeartbeatParts): Promise<void> {
  const { name, id, failures, reason } = attempt;
  const about = { sink: name, recipient: name };
  if (reason === null && failing.has(name)) {
    const message = `heartbeats reach ${name} again`;
    const data = { ...about, failures: String(failures) };
    await raise({ type: "notifier.delivery-recovered", severity: "info", message, data }).then(
      () => failing.delete(name),
      () => {},
    );
  } else if (reason !== null && failures + 1 >= FAILURES_MAX && !failing.has(name)) {
    const message = `heartbeats to ${name} are failing: ${reason}`;
    const data = { ...about, event: id, failures: String(failures + 1), reason };
    await raise({ type: "notifier.delivery-failing", severity: "error", message, data }).then(
      () => failing.add(name),
      () => {},
    );
  }
}
