/**
 * Who is notified of events: people and programs outside the cluster, and what they got. Invariant
 * 6: every event that a recipient wants reaches it at least once, and for the first time after all
 * before it.
 */
import { type ClusterEvent, type Prng, compareEvents, eventId } from "@quorate/core";
import { type DeliveryOutcome, type Route, wants } from "@quorate/notifier";
import { Violation } from "./violation.ts";

export const SINKS: readonly Route[] = [
  { name: "mail", match: ["node.*", "fencing.*", "cib.changed"], severityMin: "info" },
  { name: "everything", match: ["*"], severityMin: "info" },
];

/**
 * `away`: nothing arrives. `mute`: it arrives, and the notifier hears nothing of that. `picky`:
 * most events are refused for good; somebody has those delivered again when all is well.
 */
export type AudienceFault = "none" | "away" | "mute" | "picky";

interface Owed {
  readonly event: ClusterEvent;
  readonly sink: string;
  /** Others may come before it. */
  isRefused: boolean;
}

export class Audience {
  readonly #prng: Prng;
  /** Events that were committed and did not arrive yet, by sink and id. */
  readonly #owed = new Map<string, Owed>();
  readonly #known = new Set<string>();
  /**
   * What arrived before anybody had told that it is committed: a slow disk holds up the telling.
   */
  readonly #early = new Set<string>();
  fault: AudienceFault = "none";

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** It stands in the log. */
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

  /** What the notifier hears of it. Now and then it arrives in spite of the fault. */
  deliver(sink: string, event: ClusterEvent): DeliveryOutcome {
    const hasFault = this.fault !== "none" && this.#prng.below(4) > 0;
    if (hasFault && this.fault === "picky") return this.#refused(sink, event);
    if (!hasFault || this.fault === "mute") this.#arrived(sink, event);
    return hasFault ? { kind: "failed", reason: "no answer" } : { kind: "delivered" };
  }

  #refused(sink: string, event: ClusterEvent): DeliveryOutcome {
    const owed = this.#owed.get(`${sink} ${eventId(event)}`);
    if (owed !== undefined) owed.isRefused = true;
    return { kind: "refused", reason: "not taken" };
  }

  /** What is still to come; "" when nothing is. */
  get missing(): string {
    const [first] = this.#owed.values();
    if (first === undefined) return "";
    const { event, sink } = first;
    return `${sink} was not told of event ${eventId(event)} (${event.type})`;
  }

  #arrived(sink: string, event: ClusterEvent): void {
    const id = eventId(event);
    if (!this.#known.has(id)) this.#early.add(`${sink} ${id}`);
    if (!this.#owed.delete(`${sink} ${id}`)) return;
    for (const owed of this.#owed.values()) {
      if (owed.sink !== sink || owed.isRefused || compareEvents(owed.event, event) > 0) continue;
      throw new Violation(
        `invariant 6: ${sink} is notified of event ${id} before ${eventId(owed.event)}`,
      );
    }
  }
}
