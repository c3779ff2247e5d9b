/**
 * Tests how the delivery core holds events back and later summarises them, using virtual time and a
 * fake Raft log.
 */
import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import {
  DELIVERY_DEFAULTS,
  type DeliveryCore,
  type DeliveryEffect,
  createDeliveryCore,
} from "./delivery-core.ts";
import type { HoldRules } from "./hold-rules.ts";
import { type Position, positionOf } from "./outbox-position.ts";
import type { Silence } from "./silence.ts";

const MINUTE = 60_000;
/** From 22:00 to 07:00 UTC. */
const NIGHT: HoldRules = {
  quiet: [{ from: 22 * 60, to: 7 * 60 }],
  localTime: (atMs) => ({ day: "mon", minute: Math.floor(atMs / MINUTE) % 1_440 }),
};
/** 21:00 on a Monday. */
const EVENING = Date.parse("2027-01-04T21:00:00Z");

/**
 * Simulates one recipient. Each delivery is recorded as `MINUTE TYPE`, or `MINUTE MESSAGE` for a
 * summary.
 */
class Night {
  readonly #hold: HoldRules | undefined;
  readonly #wantsEnds: boolean;
  readonly log: ClusterEvent[] = [];
  readonly delivered: string[] = [];
  /** While true, summaries cannot be written to the log, as after a loss of quorum. */
  isCut = false;
  #core: DeliveryCore;
  #cursor: Position = { index: 0, ordinal: 0 };
  #nowMs = 0;
  #followId = 0;
  #silences: readonly Silence[] = [];

  constructor(hold?: HoldRules, wantsEnds = false) {
    this.#hold = hold;
    this.#wantsEnds = wantsEnds;
    this.#core = this.#begin();
  }

  happens(atMinute: number, type: string, more: Partial<ClusterEvent> = {}): void {
    this.passes(atMinute);
    const about = {
      severity: "error",
      node: "a",
      resource: null,
      message: `${type} of a`,
    } as const;
    this.#write({ type, ...about, data: {}, ...more });
  }

  /** Advances time, ticking whenever the core requests it. */
  passes(toMinute: number): void {
    const endMs = toMinute * MINUTE;
    for (let wakeMs = this.#core.nextWakeMs(); wakeMs !== null && wakeMs <= endMs;) {
      this.#nowMs = Math.max(this.#nowMs, wakeMs);
      this.#step({ kind: "tick" });
      wakeMs = this.#core.nextWakeMs();
    }
    this.#nowMs = endMs;
  }

  /** Simulates a handover to another notifier. */
  moves(): void {
    this.#core = this.#begin();
  }

  replaced(): void {
    this.#step({ kind: "drain", isReplaced: true });
    this.moves();
  }

  silence(silences: readonly Silence[]): void {
    this.#silences = silences;
    this.#step({ kind: "silences", silences });
  }

  #begin(): DeliveryCore {
    const asked = { match: ["*"], severityMin: "info" } as const;
    const route = { name: "ops", ...asked, wantsEnds: this.#wantsEnds };
    const routes = [{ ...route, ...(this.#hold && { hold: this.#hold }) }];
    this.#core = createDeliveryCore({ routes, limits: DELIVERY_DEFAULTS });
    this.#step({ kind: "silences", silences: this.#silences });
    this.#step({ kind: "activate", cursors: [{ recipient: "ops", position: this.#cursor }] });
    return this.#core;
  }

  #write(event: Omit<ClusterEvent, "index" | "ordinal" | "atMs">): void {
    const place = { index: this.log.length + 1, ordinal: 0, atMs: EVENING + this.#nowMs };
    const whole = { ...place, ...event };
    this.log.push(whole);
    this.#read(whole);
  }

  #read(event: ClusterEvent): void {
    this.#step({ kind: "event", recipient: "ops", followId: this.#followId, event });
  }

  #step(input: Parameters<DeliveryCore["step"]>[0]): void {
    const effects = this.#core.step(input, this.#nowMs, EVENING + this.#nowMs);
    for (const effect of effects) this.#perform(effect);
  }

  #perform(effect: DeliveryEffect): void {
    if (effect.kind === "follow") {
      this.#followId = effect.followId;
      for (const event of this.log) this.#read(event);
    } else if (effect.kind === "commitCursor") {
      this.#cursor = effect.position;
      this.#step({ kind: "committed", recipient: "ops", position: effect.position, ok: true });
    } else if (effect.kind === "raiseAlarm") {
      if (!this.isCut) this.#write({ ...effect.alarm, node: null, resource: null });
    } else if (effect.kind === "deliver") {
      const { event, deliveryId } = effect;
      const isSummary = event.type === "notifier.summary";
      const minute = Math.floor(this.#nowMs / MINUTE);
      this.delivered.push(`${minute} ${isSummary ? event.message : event.type}`);
      this.#cursor = positionOf(event);
      const outcome = { kind: "delivered" } as const;
      this.#step({ kind: "answered", recipient: "ops", deliveryId, outcome });
    }
  }
}

test("delivers only critical events in quiet hours, and one summary in the morning", () => {
  const night = new Night(NIGHT);
  night.happens(30, "node.lost");
  night.happens(90, "node.lost");
  night.happens(91, "fencing.failed", { severity: "critical" });
  night.happens(200, "node.lost");
  night.happens(210, "cib.changed", { severity: "info", node: null });
  night.passes(700);
  night.happens(800, "node.up");
  expect(night.delivered).toEqual([
    "30 node.lost",
    "91 fencing.failed",
    "600 3 events in quiet hours: 2 x node.lost (a), 1 x cib.changed",
    "800 node.up",
  ]);
});

test("sends a resolving event at once to a recipient that tracks open alerts", () => {
  const night = new Night(NIGHT, true);
  night.happens(30, "node.lost");
  night.happens(90, "cluster.problem");
  night.happens(100, "node.joined", { severity: "info" });
  expect(night.delivered).toEqual(["30 node.lost", "100 node.joined"]);
});

test("keeps held events across handovers", () => {
  const night = new Night(NIGHT);
  night.happens(90, "node.lost");
  night.moves();
  night.happens(100, "node.up");
  night.passes(500);
  night.moves();
  night.passes(605);
  night.moves();
  night.passes(700);
  expect(night.delivered).toEqual([
    "600 2 events in quiet hours: 1 x node.lost (a), 1 x node.up (a)",
  ]);
});

test("retries writing a summary until quorum returns", () => {
  const night = new Night(NIGHT);
  night.happens(90, "node.lost");
  night.isCut = true;
  night.passes(700);
  expect([night.delivered, night.log.length]).toEqual([[], 1]);
  night.isCut = false;
  night.passes(710);
  expect(night.delivered).toEqual(["700 1 event in quiet hours: 1 x node.lost (a)"]);
});

test("sends a second summary for a held event that arrives after the first summary", () => {
  const night = new Night(NIGHT);
  night.happens(90, "node.lost");
  night.happens(601, "node.up", { atMs: EVENING + 599 * MINUTE });
  night.passes(602);
  expect(night.delivered).toEqual([
    "600 1 event in quiet hours: 1 x node.lost (a)",
    "601 1 event in quiet hours: 1 x node.up (a)",
  ]);
});

test("sends pending summaries at once when the configuration changes", () => {
  const night = new Night(NIGHT);
  night.happens(90, "node.lost");
  night.passes(100);
  night.replaced();
  night.passes(700);
  expect(night.delivered).toEqual(["100 1 event in quiet hours: 1 x node.lost (a)"]);
});

test("in an event storm, delivers the first events, critical events and one summary per period", () => {
  const night = new Night({ limit: { events: 2, periodMs: 10 * MINUTE } });
  for (let minute = 0; minute < 9; minute += 1) night.happens(minute, "resource.failed");
  night.happens(9, "fencing.failed", { severity: "critical" });
  night.happens(12, "node.up");
  night.passes(30);
  expect(night.delivered).toEqual([
    "0 resource.failed",
    "1 resource.failed",
    "9 fencing.failed",
    "10 7 events over the rate limit: 7 x resource.failed (a)",
    "12 node.up",
  ]);
});

test("summarises repeated events and delivers others as usual", () => {
  const night = new Night({ repeats: { events: 1, periodMs: 10 * MINUTE } });
  for (const minute of [1, 2, 3, 4]) night.happens(minute, "resource.failed", { resource: "web" });
  night.happens(5, "resource.failed", { resource: "db" });
  night.happens(11, "resource.failed", { resource: "web" });
  night.passes(30);
  expect(night.delivered).toEqual([
    "1 resource.failed",
    "5 resource.failed",
    "10 3 events held as repeats: 3 x resource.failed (a web)",
    "11 resource.failed",
  ]);
});

test("holds matching events until a silence ends, even if it ends early", () => {
  const night = new Night();
  const silence = {
    id: "s1",
    recipients: ["op*"],
    fromMs: EVENING,
    untilMs: EVENING + 100 * MINUTE,
    nodes: ["a"],
    reason: "new disks",
    by: "root",
  };
  night.silence([silence]);
  night.happens(1, "node.lost");
  night.happens(2, "node.lost", { node: "b" });
  night.moves();
  night.silence([{ ...silence, untilMs: EVENING + 20 * MINUTE }]);
  night.happens(30, "node.up");
  night.passes(200);
  expect(night.delivered).toEqual([
    "2 node.lost",
    "20 1 event during a silence: 1 x node.lost (a)",
    "30 node.up",
  ]);
});
