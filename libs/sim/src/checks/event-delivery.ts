/**
 * Simulated event recipients. Checks invariant 6: each recipient gets every event that it
 * subscribes to at least once, and first deliveries are in order. If warnings overtake for a
 * recipient, only the events about one subject must be in order.
 */
import { type ClusterEvent, type Prng, compareEvents, eventId } from "@quorate/core";
import { type DeliveryOutcome, type Route, subjectOf, wants } from "@quorate/notifier";
import { isSameCluster } from "./recoveries.ts";
import { Violation } from "./violation.ts";

export const SINKS: readonly Route[] = [
  {
    name: "mail",
    match: ["node.*", "fencing.*", "cib.changed"],
    severityMin: "info",
    overtakes: true,
  },
  { name: "everything", match: ["*"], severityMin: "info" },
];

/**
 * - `away`: deliveries fail.
 * - `mute`: events arrive, but the notifier gets no acknowledgement.
 * - `picky`: most events are refused permanently, and redelivered after the faults end.
 */
export type RecipientFault = "none" | "away" | "mute" | "picky";

interface Owed {
  readonly event: ClusterEvent;
  readonly sink: string;
  /** True if the recipient refused this event, so later events may be delivered first. */
  isRefused: boolean;
}

export interface Arrival {
  /** The simulation's time. */
  readonly atMs: number;
  readonly sink: string;
  readonly event: ClusterEvent;
}

export class Recipients {
  /** The events that have arrived, committed or direct, including duplicates. */
  readonly received: Arrival[] = [];
  readonly #prng: Prng;
  /** Committed events that have not been delivered yet, by sink and id. */
  readonly #owed = new Map<string, Owed>();
  readonly #known = new Set<string>();
  /**
   * Events that were delivered before this checker learned of their commit, because a slow disk
   * delayed the call to `committed`.
   */
  readonly #early = new Set<string>();
  fault: RecipientFault = "none";
  /** The nodes that cannot reach a sink, as `NODE SINK`. */
  readonly cut: Set<string> = new Set();
  /** For each sink, the nodes that have tried to deliver to it, with one entry for each turn. */
  readonly senders: Map<string, string[]> = new Map();

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** The events that have arrived and ask an administrator to act. */
  get alarms(): readonly Arrival[] {
    return this.received.filter(({ event }) => event.data["remedy"] !== undefined);
  }

  /** Records that the event is in the log. */
  committed(event: ClusterEvent): void {
    const id = eventId(event);
    if (this.#known.has(id) || event.original !== undefined) return;
    this.#known.add(id);
    for (const sink of SINKS) {
      const key = `${sink.name} ${id}`;
      if (!this.#early.delete(key) && wants(sink, event)) {
        this.#owed.set(key, { event, sink: sink.name, isRefused: false });
      }
    }
  }

  /** Records that a node tries to deliver. Returns false if the node cannot reach the sink. */
  attempt(node: string, sink: string): boolean {
    const senders = this.senders.getOrInsert(sink, []);
    if (senders.at(-1) !== node) senders.push(node);
    return !this.cut.has(`${node} ${sink}`);
  }

  /**
   * Simulates a delivery, and returns the outcome that the notifier sees. While the recipients have
   * a fault, one delivery in four still succeeds.
   */
  deliver(sink: string, event: ClusterEvent, atMs = 0): DeliveryOutcome {
    const hasFault = this.fault !== "none" && this.#prng.below(4) > 0;
    if (hasFault && this.fault === "picky") return this.#refused(sink, event);
    if (!hasFault || this.fault === "mute") {
      this.received.push({ atMs, sink, event });
      this.#arrived(sink, event);
    }
    return hasFault ? { kind: "failed", reason: "no answer" } : { kind: "delivered" };
  }

  /** Simulates the delivery of a direct alarm, to which invariant 6 does not apply. */
  deliverDirect(sink: string, event: ClusterEvent, atMs: number): DeliveryOutcome {
    if (this.fault === "picky") return { kind: "refused", reason: "not taken" };
    if (this.fault !== "away") this.received.push({ atMs, sink, event });
    return this.fault === "none" ? { kind: "delivered" } : { kind: "failed", reason: "no answer" };
  }

  #refused(sink: string, event: ClusterEvent): DeliveryOutcome {
    const owed = this.#owed.get(`${sink} ${eventId(event)}`);
    if (owed !== undefined) owed.isRefused = true;
    return { kind: "refused", reason: "not taken" };
  }

  /** Describes the first undelivered event, or returns "" if there is none. */
  get missing(): string {
    const [first] = this.#owed.values();
    if (first === undefined) return "";
    const { event, sink } = first;
    return `${sink} did not receive event ${eventId(event)} (${event.type})`;
  }

  #arrived(sink: string, event: ClusterEvent): void {
    const id = eventId(event);
    if (!this.#known.has(id)) this.#early.add(`${sink} ${id}`);
    if (!this.#owed.delete(`${sink} ${id}`)) return;
    const overtakes = SINKS.some((route) => route.name === sink && route.overtakes === true);
    for (const owed of this.#owed.values()) {
      if (overtakes && subjectOf(owed.event) !== subjectOf(event)) continue;
      if (owed.sink !== sink || owed.isRefused || compareEvents(owed.event, event) > 0) continue;
      if (!isSameCluster(owed.event.index, event.index)) continue;
      throw new Violation(
        `invariant 6: ${sink} is notified of event ${id} before ${eventId(owed.event)}`,
      );
    }
  }
}
