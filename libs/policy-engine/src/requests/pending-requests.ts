/** Tracks each client write on this node, from submission until its log entry is applied. */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { Command } from "@quorate/replica";

const RESEND_MS = 1_000;
/**
 * While the bus changes to another link, packets are lost. An attribute may report the very same
 * fault, and start a failover. Other commands can be too large to repeat this often.
 */
const ATTRIBUTE_RESEND_MS = 150;

interface Waiting {
  readonly command: Command;
  readonly untilMs: MonotonicMs;
  sentAtMs: MonotonicMs;
  sentTo: NodeName | null;
}

export class PendingRequests {
  readonly #timeoutMs: number;
  readonly #waiting = new Map<string, Waiting>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  get size(): number {
    return this.#waiting.size;
  }

  add(requestId: string, command: Command, nowMs: MonotonicMs): void {
    this.#waiting.set(requestId, {
      command,
      untilMs: nowMs + this.#timeoutMs,
      sentAtMs: Number.NEGATIVE_INFINITY,
      sentTo: null,
    });
  }

  /**
   * Returns the commands to send to the leader now: commands that are new, are due for a resend, or
   * were sent to a previous leader. `hasFailedLink` is about the links to the leader.
   */
  due(
    nowMs: MonotonicMs,
    leader: NodeName | null,
    maySend: (command: Command) => boolean = () => true,
    hasFailedLink: boolean = false,
  ): readonly Command[] {
    if (leader === null) return [];
    const pauseMs = ({ kind }: Command): number =>
      hasFailedLink && kind === "attribute" ? ATTRIBUTE_RESEND_MS : RESEND_MS;
    const due = [...this.#waiting.values()].filter(
      ({ command, sentAtMs, sentTo }) =>
        maySend(command) && (sentTo !== leader || nowMs - sentAtMs >= pauseMs(command)),
    );
    for (const waiting of due) {
      waiting.sentAtMs = nowMs;
      waiting.sentTo = leader;
    }
    return due.map(({ command }) => command);
  }

  /**
   * Marks a request as applied. Returns false if no client on this node is waiting for the request.
   */
  done(requestId: string): boolean {
    return this.#waiting.delete(requestId);
  }

  /**
   * Removes and returns the requests whose outcome is already in `outcomes`. Used after a snapshot
   * is installed.
   */
  settled(outcomes: ReadonlyMap<string, unknown>): readonly string[] {
    return [...this.#waiting.keys()].filter(
      (requestId) => outcomes.has(requestId) && this.done(requestId),
    );
  }

  /** Removes and returns the requests that have timed out. */
  expire(nowMs: MonotonicMs): readonly string[] {
    const late = [...this.#waiting]
      .filter(([, { untilMs }]) => nowMs > untilMs)
      .map(([requestId]) => requestId);
    for (const requestId of late) this.#waiting.delete(requestId);
    return late;
  }
}
