/** Keeps track of a Pacemaker on this node, for the list of problems. */
import { type PacemakerFacts, type PacemakerFault, pacemakerFault } from "@quorate/health";
import type { Clock, Logger } from "@quorate/runtime";

export interface PacemakerWatchOptions {
  readonly inspect: () => Promise<PacemakerFacts>;
  readonly clock: Pick<Clock, "nowMs">;
  readonly log: Pick<Logger, "warn">;
}

const POLL_MS = 30_000;
/** The interval while there is a fault, so that the problem ends soon after it is fixed. */
const FAULT_POLL_MS = 2_000;

/**
 * Returns a function that gives the result of the last inspection, and starts the next one when it
 * is due. It has no timer, so it never wakes an idle node.
 */
export function watchPacemaker(options: PacemakerWatchOptions): () => PacemakerFault | null {
  const { inspect, clock, log } = options;
  let fault: PacemakerFault | null = null;
  let dueAtMs = Number.NEGATIVE_INFINITY;
  const poll = async (): Promise<void> => {
    dueAtMs = Number.POSITIVE_INFINITY;
    try {
      fault = pacemakerFault(await inspect());
    } catch (error) {
      log.warn({ error }, "cannot check whether Pacemaker runs on this node");
    }
    dueAtMs = clock.nowMs() + (fault === null ? POLL_MS : FAULT_POLL_MS);
  };
  return () => {
    if (clock.nowMs() >= dueAtMs) void poll();
    return fault;
  };
}
