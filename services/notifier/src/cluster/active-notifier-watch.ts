/** Connects `ActiveWatch` (@quorate/notifier) to the local policy-engine. */
import { ActiveWatch, type Share } from "@quorate/notifier";
import { type Clock, type Logger, systemTimers } from "@quorate/runtime";
import type { OutboxClient } from "./outbox-client.ts";

export interface ActiveWatchOptions {
  readonly outbox: Pick<OutboxClient, "dc" | "isOnline" | "followElections">;
  readonly node: string;
  /** Returns the node that delivers in place of the DC, or null. */
  readonly substitute?: () => string | null;
  /** Returns the node that delivers to each sink that was handed over. */
  readonly deliverers?: () => Readonly<Record<string, string>>;
  readonly log: Logger;
  readonly clock: Clock;
  /**
   * Called when this notifier's share of the recipients changes; null if it has none. If the
   * returned promise rejects, the call is repeated later.
   */
  readonly onChange: (share: Share | null) => Promise<void>;
}

/**
 * A new DC usually has a failover to run. Starting delivery needs the full status and the CIB from
 * it, which would delay that failover.
 */
const ELECTION_DELAY_MS = 500;

export function watchActive(
  options: ActiveWatchOptions,
): Pick<ActiveWatch, "check" | "onElection" | "close"> {
  const { outbox, node, log, clock, onChange } = options;
  let isFollowing = false;
  let isDelivering = false;
  const watch = new ActiveWatch(node, {
    timers: systemTimers(clock),
    log,
    reportsElections: () => isFollowing,
    dc: (onAnswer) =>
      void outbox.dc().then(
        (dc) => onAnswer(null, dc === null ? null : (options.substitute?.() ?? dc)),
        (error: unknown) => onAnswer(error, null),
      ),
    isOnline: (name, onAnswer) => void outbox.isOnline(name).then(onAnswer, () => onAnswer(false)),
    deliverers: () => options.deliverers?.() ?? {},
    onChange(share, onDone) {
      isDelivering = share !== null;
      onChange(share).then(() => onDone(null), onDone);
    },
  });
  watch.check();
  let pendingCheck: NodeJS.Timeout | undefined;
  const elections = outbox.followElections((isOpen) => {
    isFollowing = isOpen;
    if (isDelivering) return watch.onElection(); // a former DC must stop before the new one starts
    pendingCheck ??= setTimeout(() => {
      pendingCheck = undefined;
      watch.onElection();
    }, ELECTION_DELAY_MS);
  });
  return {
    check: () => watch.check(),
    onElection: () => watch.onElection(),
    close() {
      watch.close();
      elections.close();
      clearTimeout(pendingCheck);
    },
  };
}
