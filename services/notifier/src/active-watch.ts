/** Finds out whether this notifier is the active one: the one beside the DC. */
import { isQuorateError, reasonOf } from "@quorate/core";
import type { Clock, Logger } from "@quorate/runtime";
import type { OutboxClient } from "./outbox-client.ts";

const POLL_MS = 1_000;
/** In which the notifier beside the former DC commits what it is just delivering. */
const HAND_OVER_MS = 500;
/** A policy-engine that is silent so long counts as gone: another instance will deliver. */
const SILENCE_MS = 5_000;

export interface ActiveWatch {
  /** The DC may have moved: asks now. */
  check(): void;
  close(): void;
}

/** Calls `onChange` with the first answer and at each change. An activation that throws is tried again at the next poll. */
export function watchActive(options: {
  readonly outbox: OutboxClient;
  readonly node: string;
  readonly log: Logger;
  readonly clock: Clock;
  readonly onChange: (active: boolean) => Promise<void>;
}): ActiveWatch {
  const { outbox, node, log, clock, onChange } = options;
  let active = false;
  let heardMs = clock.nowMs();
  let timer: NodeJS.Timeout | null = null;
  let closed = false;
  let isAsking = false;
  /** The last DC that was known. */
  let former: string | null = null;

  async function set(next: boolean, reason: string): Promise<void> {
    if (next === active || closed) return;
    await onChange(next);
    active = next;
    log.info({ active, reason }, active ? "delivering" : "not delivering");
  }

  async function poll(): Promise<void> {
    isAsking = true;
    try {
      const dc = await outbox.dc();
      heardMs = clock.nowMs();
      if (dc === node && former !== null && former !== node && (await outbox.isOnline(former))) {
        await new Promise((resolve) => setTimeout(resolve, HAND_OVER_MS));
      }
      former = dc ?? former;
      await set(dc === node, dc === null ? "no DC is known" : `the DC is ${dc}`);
    } catch (error) {
      log.debug({ reason: reasonOf(error) }, "policy-engine does not answer");
      // Without one beside it this node has no DC any more
      const isGone = isQuorateError(error) && error.code === "QUORATE_DISCONNECTED";
      if (isGone || clock.nowMs() - heardMs > SILENCE_MS)
        await set(false, "the policy-engine does not answer");
    }
    isAsking = false;
    if (!closed) timer = setTimeout(() => void poll(), POLL_MS);
  }

  void poll();
  return {
    check() {
      if (isAsking || closed) return;
      if (timer !== null) clearTimeout(timer);
      void poll();
    },
    close() {
      closed = true;
      if (timer !== null) clearTimeout(timer);
    },
  };
}
