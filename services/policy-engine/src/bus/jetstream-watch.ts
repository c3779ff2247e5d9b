/**
 * Keeps track of whether the local nats-server runs JetStream. bin/quorate-bus-server starts it
 * without JetStream while its disk is unusable. nats-server also switches JetStream off by itself
 * after a failed write, until its next start, and reports that only in its own log.
 */
import type { Clock } from "@quorate/runtime";

export interface JetStreamWatchOptions {
  /** Resolves with whether JetStream is on, or with null if that is unknown. Never rejects. */
  readonly probe: () => Promise<boolean | null>;
  readonly clock: Pick<Clock, "nowMs">;
}

const POLL_MS = 60_000;
/** The interval while JetStream is off, so that the problem ends soon after it is fixed. */
const FAULT_POLL_MS = 5_000;

/**
 * Returns a function that tells whether the last answered probe found JetStream off, and starts the
 * next probe when it is due. It has no timer, so it never wakes an idle node.
 */
export function watchJetStream({ probe, clock }: JetStreamWatchOptions): () => boolean {
  let isOn = true;
  let dueAtMs = Number.NEGATIVE_INFINITY;
  const poll = async (): Promise<void> => {
    dueAtMs = Number.POSITIVE_INFINITY;
    isOn = (await probe()) ?? isOn;
    dueAtMs = clock.nowMs() + (isOn ? POLL_MS : FAULT_POLL_MS);
  };
  return () => {
    if (clock.nowMs() >= dueAtMs) void poll();
    return !isOn;
  };
}
