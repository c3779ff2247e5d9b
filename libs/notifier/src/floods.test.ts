/** Tests what a recipient gets in a flood of events, with virtual time and a fake Raft log. */
import { type ClusterEvent, Prng, SINKS_DOCUMENT, compareEvents, eventId } from "@quorate/core";
import { expect, test } from "vitest";
import {
  DELIVERY_DEFAULTS,
  type DeliveryCore,
  type DeliveryEffect,
  type DeliveryInput,
  createDeliveryCore,
} from "./delivery-core.ts";
import { subjectOf } from "./event-subject.ts";
import { BEGINNING, type Position } from "./outbox-position.ts";
import type { Route } from "./routing.ts";
import type { DeliveryOutcome } from "./sink.ts";

const EPOCH_MS = Date.parse("2027-01-04T21:00:00Z");
const DELIVERY_MS = 20;
const STREAM: Route = { name: "ops", match: ["*"], severityMin: "info" };
const WEBHOOK: Route = { ...STREAM, overtakes: true };
const PERSON: Route = { ...WEBHOOK, isPerson: true };
const WARNINGS: Route = { ...PERSON, severityMin: "warning" };
const AWAY: DeliveryOutcome = { kind: "failed", reason: "no answer" };

class Site {
  readonly log: ClusterEvent[] = [];
  readonly received: (ClusterEvent & { readonly arrivedMs: number })[] = [];
  cursor: Position = BEGINNING;
  answer = (_event: ClusterEvent): DeliveryOutcome => ({ kind: "delivered" });
  #core!: DeliveryCore;
  #nowMs = 0;
  #followId: number | null = null;
  #sending: { readonly atMs: number; readonly deliveryId: number; event: ClusterEvent } | null =
    null;

  constructor(route: Route) {
    this.takeOver(route);
  }

  get messages(): readonly string[] {
    return this.received.map(({ message }) => message);
  }

  /** Starts another notifier at the committed cursor. */
  takeOver(route: Route, flags: { readonly isNew?: true } = {}): void {
    this.#core = createDeliveryCore({ routes: [route], limits: DELIVERY_DEFAULTS });
    this.#sending = null;
    this.step({
      kind: "activate",
      cursors: [{ recipient: "ops", position: this.cursor, ...flags }],
    });
  }

  raise(type: string, about: Partial<ClusterEvent> = {}): void {
    const place = { index: this.log.length + 1, ordinal: 0, atMs: EPOCH_MS + this.#nowMs };
    const message = `${type} ${about.resource ?? about.node ?? place.index}`;
    const usual = { severity: "info", node: null, resource: null, data: {} } as const;
    const event = { ...place, type, message, ...usual, ...about };
    this.log.push(event);
    this.#read(event);
  }

  run(forMs: number): void {
    const endMs = this.#nowMs + forMs;
    for (;;) {
      const sending = this.#sending;
      const nextMs = Math.min(this.#core.nextWakeMs() ?? Infinity, sending?.atMs ?? Infinity);
      if (nextMs > endMs) break;
      this.#nowMs = Math.max(this.#nowMs, nextMs);
      if (sending === null || sending.atMs > this.#nowMs) this.step({ kind: "tick" });
      else {
        const { event, deliveryId } = sending;
        const outcome = this.answer(event);
        if (outcome.kind === "delivered") this.received.push({ ...event, arrivedMs: this.#nowMs });
        this.#sending = null;
        this.step({ kind: "answered", recipient: "ops", deliveryId, outcome });
      }
    }
    this.#nowMs = endMs;
  }

  step(input: DeliveryInput): void {
    for (const effect of this.#core.step(input, this.#nowMs, EPOCH_MS + this.#nowMs))
      this.#perform(effect);
  }

  #read(event: ClusterEvent): void {
    const followId = this.#followId;
    if (followId !== null) this.step({ kind: "event", recipient: "ops", followId, event });
  }

  #perform(effect: DeliveryEffect): void {
    if (effect.kind === "unfollow") this.#followId = null;
    else if (effect.kind === "follow") {
      this.#followId = effect.followId;
      for (const event of this.log.slice(this.#core.position("ops").index)) this.#read(event);
    } else if (effect.kind === "deliver")
      this.#sending = { ...effect, atMs: this.#nowMs + DELIVERY_MS };
    else if (effect.kind === "commitCursor") {
      this.cursor = effect.position;
      this.step({ ...effect, kind: "committed", ok: true });
    } else if (effect.alarm.type === "notifier.summary")
      this.raise(effect.alarm.type, effect.alarm);
  }
}

/** Raises the events while the recipient is away, and lets it return. */
function backlog(route: Route, raise: (site: Site) => void): Site {
  const site = new Site(route);
  const { answer } = site;
  site.answer = () => AWAY;
  raise(site);
  site.run(15_000);
  site.answer = answer;
  return site;
}

function flood(site: Site, count: number, about: Partial<ClusterEvent> = {}): void {
  for (let done = 0; done < count; done += 1) site.raise("resource.alarm", about);
}

const lose = (site: Site): void => site.raise("node.lost", { severity: "error", node: "n2" });

test("an error overtakes 10,000 info events, with the earlier events of its subject", () => {
  const site = backlog(WEBHOOK, (away) => {
    flood(away, 10_000);
    away.raise("node.suspect", { node: "n2" });
    lose(away);
    away.raise("node.joined", { node: "n2" });
  });
  site.run(300_000);
  expect(site.messages.slice(0, 3)).toEqual([
    "node.suspect n2",
    "node.lost n2",
    "resource.alarm 1",
  ]);
  expect(site.messages).toHaveLength(10_003);
  expect(site.messages.at(-1)).toBe("node.joined n2");
  expect(site.cursor.index).toBe(10_003);
});

test.each([
  { name: "a stream", route: STREAM, infos: 300 },
  { name: "a webhook without a backlog", route: WEBHOOK, infos: 20 },
])("$name keeps the order of the log", ({ route, infos }) => {
  const site = backlog(route, (away) => {
    flood(away, infos);
    lose(away);
  });
  site.run(60_000);
  expect(site.messages).toEqual(site.log.map(({ message }) => message));
});

test("a warning behind a flood about its own subject delays no other", () => {
  const site = backlog(WEBHOOK, (away) => {
    flood(away, 1_000, { resource: "web" });
    away.raise("resource.failed", { severity: "error", resource: "web" });
    lose(away);
  });
  site.run(60_000);
  expect([site.messages[0], site.messages.at(-1)]).toEqual(["node.lost n2", "resource.failed web"]);
});

test("a notifier that knows no overtaking takes over, and sends the overtaken events", () => {
  const site = backlog(WEBHOOK, (away) => {
    flood(away, 500);
    lose(away);
  });
  site.run(2_000);
  expect(site.messages[0]).toBe("node.lost n2");
  expect(site.messages.length).toBeLessThan(200);
  site.takeOver(STREAM);
  site.run(60_000);
  expect(new Set(site.messages).size).toBe(501);
});

const TARGETS = Array.from({ length: 800 }, (_, at) => `target${at}`);

/** Loses a node whose 800 targets start elsewhere within 40 s. */
function failOver(site: Site, onTarget = (_at: number): void => {}): void {
  lose(site);
  for (const [at, resource] of TARGETS.entries()) {
    site.raise("resource.started", { resource, node: "n1" });
    site.raise("group.failover-completed", { severity: "warning", resource, node: "n1" });
    site.run(50);
    onTarget(at);
  }
  site.run(60_000);
}

const namedIn = ({ messages }: Site): ReadonlySet<string> =>
  new Set(messages.flatMap((message) => message.match(/target\d+/g) ?? []));

test.each([
  { route: WARNINGS, messages: 10 },
  { route: PERSON, messages: 18 },
])("800 failovers are listed in $messages messages, the first at once", ({ route, messages }) => {
  const site = new Site(route);
  failOver(site);
  expect(site.received).toHaveLength(messages);
  const first = site.received.find(({ type }) => type === "group.failover-completed");
  expect(first?.arrivedMs).toBeLessThanOrEqual(3 * DELIVERY_MS);
  expect(namedIn(site)).toEqual(new Set(TARGETS));
  expect(Math.max(...site.messages.map(({ length }) => length))).toBeLessThan(2_400);
  expect(new Set(site.received.map(eventId)).size).toBe(messages);
});

test("a webhook gets each of 800 failovers", () => {
  const site = new Site({ ...WEBHOOK, severityMin: "warning" });
  failOver(site);
  expect(site.received).toHaveLength(801);
});

test.each([WARNINGS, STREAM])("a takeover loses no event that waits for a list", (route) => {
  const site = new Site(WARNINGS);
  failOver(site, (at) => at === 400 && site.takeOver(route));
  expect(namedIn(site)).toEqual(new Set(TARGETS));
});

test("an error does not wait for the list that has an earlier event of its resource", () => {
  const site = new Site(WARNINGS);
  for (const resource of TARGETS.slice(0, 6))
    site.raise("group.failover-completed", { severity: "warning", resource });
  site.raise("resource.failed", { severity: "error", resource: "target4" });
  site.run(1_000);
  expect(site.messages.slice(3)).toEqual([
    "2 more events: 2 x group.failover-completed (target4, target5)",
    "resource.failed target4",
  ]);
  site.run(5_000);
  expect(site.messages.slice(5)).toEqual(["group.failover-completed target3"]);
});

test("the events of a refused list are sent one by one", () => {
  const site = new Site(WARNINGS);
  site.answer = ({ type }) =>
    type === "notifier.summary" ? { kind: "refused", reason: "413" } : { kind: "delivered" };
  for (const resource of TARGETS.slice(0, 10))
    site.raise("group.failover-completed", { severity: "warning", resource });
  site.run(10_000);
  expect(site.messages).toEqual(site.log.map(({ message }) => message));
});

function failFencing(site: Site, times: number): void {
  for (let done = 0; done < times; done += 1) {
    site.raise("fencing.started", { severity: "warning", node: "n2" });
    site.raise("fencing.failed", { severity: "critical", node: "n2" });
    site.run(12_000);
  }
}

function failLun(site: Site, times: number): void {
  for (let done = 0; done < times; done += 1) {
    site.raise("resource.failed", { severity: "error", resource: "lun", node: `n${done % 3}` });
    site.run(1_000);
  }
}

const SINCE = "since 2027-01-04 21:00:00 UTC";

test("a fencing that keeps failing is told once, and its success counts the failures", () => {
  const site = new Site(WARNINGS);
  failFencing(site, 2);
  site.takeOver(WARNINGS);
  failFencing(site, 2);
  site.raise("fencing.started", { severity: "warning", node: "n2" });
  site.raise("fencing.succeeded", { severity: "warning", node: "n2" });
  site.run(7_200_000);
  expect(site.messages).toEqual([
    "fencing.started n2",
    "fencing.failed n2",
    `fencing.succeeded n2 (after 4 x fencing.failed ${SINCE})`,
  ]);
});

test("a flapping resource is told once, and once more when it has stayed up", () => {
  const site = new Site(WARNINGS);
  for (let round = 0; round < 8; round += 1) {
    failLun(site, 2);
    site.raise("resource.started", { resource: "lun" });
    site.run(30_000);
    site.takeOver(WARNINGS);
  }
  expect(site.messages).toEqual(["resource.failed lun"]);
  site.run(40_000);
  site.takeOver(WARNINGS);
  site.run(60_000);
  failLun(site, 1);
  site.raise("resource.started", { resource: "lun" });
  site.run(7_200_000);
  expect(site.messages).toEqual([
    "resource.failed lun",
    `Resolved after 16 x resource.failed ${SINCE}: resource.started lun`,
    "resource.failed lun",
  ]);
});

test("a failure after a delivered end is told again", () => {
  const site = new Site(PERSON);
  failLun(site, 2);
  site.raise("resource.started", { resource: "lun" });
  failLun(site, 1);
  expect(site.messages).toEqual([
    "resource.failed lun",
    `resource.started lun (after 2 x resource.failed ${SINCE})`,
    "resource.failed lun",
  ]);
});

test("the repeats are reported if the cluster gives up, and the end is told much later", () => {
  const site = new Site(WARNINGS);
  failLun(site, 4);
  site.run(86_400_000);
  site.takeOver(WARNINGS);
  site.run(60_000);
  site.raise("resource.started", { resource: "lun" });
  site.run(70_000);
  expect(site.messages).toEqual([
    "resource.failed lun",
    `4 x resource.failed ${SINCE}. The last one: resource.failed lun`,
    `Resolved after 4 x resource.failed ${SINCE}: resource.started lun`,
  ]);
});

test("a failure that is retried for ever is reported every hour", () => {
  const site = new Site(WARNINGS);
  failFencing(site, 700);
  const reminders = site.received.slice(2);
  expect(
    reminders.map(({ severity, arrivedMs }) => [severity, Math.round(arrivedMs / 3_600_000)]),
  ).toEqual([
    ["critical", 1],
    ["critical", 2],
  ]);
});

test("a new recipient gets no summary of old failures", () => {
  const site = new Site(STREAM);
  failLun(site, 4);
  site.raise("resource.started", { resource: "lun" });
  site.run(86_400_000);
  site.takeOver(WARNINGS);
  site.run(86_400_000);
  expect(site.messages).toHaveLength(5);
});

test("the end of a failure waits for the end of a silence", () => {
  const site = new Site(WARNINGS);
  failLun(site, 2);
  const time = { fromMs: EPOCH_MS + 2_000, untilMs: EPOCH_MS + 600_000 };
  const silence = { id: "s", recipients: ["ops"], reason: "", by: "root", ...time };
  site.step({ kind: "silences", silences: [silence] });
  site.raise("resource.started", { resource: "lun" });
  site.run(500_000);
  expect(site.messages).toHaveLength(1);
  site.run(200_000);
  expect(site.received[1]?.data["events"]).toContain("Resolved after 2 x resource.failed");
});

test.each([
  { name: "an error after a warning", first: "warning", task: "start" },
  { name: "a failed stop after a failed monitor", first: "error", task: "stop" },
] as const)("$name is no repeat", ({ first, task }) => {
  const site = new Site(WARNINGS);
  for (let round = 0; round < 3; round += 1) {
    const mild = { resource: "lun", message: "mild", data: { task: "monitor" } };
    site.raise("resource.failed", { ...mild, severity: first });
    site.raise("resource.failed", { ...mild, severity: "error", message: "grave", data: { task } });
    site.run(1_000);
  }
  expect(site.messages).toEqual(["mild", "grave"]);
});

test.each([
  { why: "failure ended", isEnded: true },
  { why: "failure repeated", isEnded: false },
])("800 summaries with '$why' are listed", ({ why, isEnded }) => {
  const site = new Site(WARNINGS);
  for (const resource of [...TARGETS, ...TARGETS])
    site.raise("resource.failed", { severity: "error", resource });
  for (const resource of isEnded ? TARGETS : []) site.raise("resource.started", { resource });
  site.run(30_000);
  site.received.length = 0;
  site.run(700_000);
  expect(site.received.length).toBeLessThan(12);
  expect(namedIn(site)).toEqual(new Set(TARGETS));
  expect(site.messages.at(-1)).toContain(` x ${why} (target`);
});

test("a new failure does not overtake the end of the previous one", () => {
  const route = { ...PERSON, match: ["*.failed", "*.alarm"] };
  const site = backlog(route, (away) => {
    flood(away, 100);
    failLun(away, 2);
    away.raise("resource.started", { resource: "lun" });
    away.run(70_000);
    failLun(away, 1);
  });
  site.run(60_000);
  expect(site.messages.filter((message) => message.includes("lun"))).toEqual([
    "resource.failed lun",
    `Resolved after 2 x resource.failed ${SINCE}: resource.started lun`,
    "resource.failed lun",
  ]);
});

test("a failure that returns in a silence is not told as resolved", () => {
  const site = new Site(WARNINGS);
  failLun(site, 2);
  site.raise("resource.started", { resource: "lun" });
  const time = { fromMs: EPOCH_MS + 2_000, untilMs: EPOCH_MS + 30_000 };
  const silence = { id: "s", recipients: ["ops"], reason: "", by: "root", ...time };
  site.step({ kind: "silences", silences: [silence] });
  failLun(site, 1);
  site.run(700_000);
  expect(site.received.map(({ data }) => data["why"])).toEqual([
    undefined,
    "silence",
    "failure repeated",
  ]);
});

test("the failure of another operation is news, but not its repeats on other nodes", () => {
  const site = new Site(WARNINGS);
  const fail = (task: string, node: string): void => {
    const about = { resource: "lun", node, message: `${task} on ${node}`, data: { task } };
    site.raise("resource.failed", { severity: "error", ...about });
    site.run(1_000);
  };
  fail("monitor", "n1");
  site.run(540_000);
  fail("promote", "n2");
  expect(site.messages).toEqual(["monitor on n1", "promote on n2"]);
  for (const node of ["n1", "n2", "n3"]) {
    for (const task of ["start", "monitor", "promote"]) fail(task, node);
    site.takeOver(WARNINGS);
  }
  expect(site.messages.slice(2)).toEqual(["start on n1"]);
});

test.each([false, true])("a new recipient gets an ongoing failure (takeover: %s)", (isMoved) => {
  const site = new Site(STREAM);
  failFencing(site, 3);
  site.received.length = 0;
  site.takeOver(WARNINGS);
  site.raise("cluster.document-changed", { data: { document: SINKS_DOCUMENT } });
  site.run(1_000);
  if (isMoved) site.takeOver(WARNINGS);
  failFencing(site, 2);
  site.takeOver(WARNINGS);
  failFencing(site, 2);
  expect(site.messages).toEqual([`fencing.failed n2 (after 3 x fencing.failed ${SINCE})`]);
});

test("a recipient that is new in quorate.yaml gets an ongoing failure", () => {
  const site = new Site(STREAM);
  failFencing(site, 3);
  site.received.length = 0;
  site.takeOver(WARNINGS, { isNew: true });
  failFencing(site, 3);
  expect(site.messages).toEqual([`fencing.failed n2 (after 3 x fencing.failed ${SINCE})`]);
});

function raiseProblem(site: Site, resource: string): void {
  const message = `${resource} is DOWN`;
  site.raise("cluster.problem", { severity: "critical", resource, message });
}

test("a list quotes its first critical events, ahead of errors", () => {
  const site = new Site(WARNINGS);
  for (const resource of "mnopqrs") site.raise("resource.failed", { severity: "error", resource });
  for (const resource of "abcde") raiseProblem(site, resource);
  site.run(6_000);
  expect(site.messages.at(-1)).toBe(
    "6 more events: 2 x cluster.problem (d, e); 4 x resource.failed (p, q, r, s). " +
      'Most serious: "resource.failed p"; "d is DOWN"; "e is DOWN"',
  );
});

test("critical events wait 5 s at most, and get one list in 5 s", () => {
  const site = new Site(WARNINGS);
  const raisedMs = new Map<string, number>();
  for (const [at, resource] of TARGETS.slice(0, 120).entries()) {
    site.raise("group.failover-completed", { severity: "warning", resource: `other${at}` });
    site.run(250);
    raiseProblem(site, resource);
    raisedMs.set(resource, at * 500 + 250);
    site.run(250);
  }
  site.run(6_000);
  for (const [resource, atMs] of raisedMs) {
    const told = site.received.find(({ message }) => message.split(/\W/).includes(resource));
    expect(told!.arrivedMs - atMs).toBeLessThanOrEqual(5_000 + DELIVERY_MS);
  }
  expect(site.received.length).toBeLessThanOrEqual(2 * 3 + 60 / 5);
});

test("a critical event does not wait behind a backlog of lists", () => {
  const site = backlog(WARNINGS, (away) => {
    for (const resource of TARGETS)
      away.raise("group.failover-completed", { severity: "warning", resource });
    for (const resource of "abcd") raiseProblem(away, resource);
  });
  site.run(60_000);
  expect(site.messages.slice(3, 7)).toEqual(["a", "b", "c", "d"].map((name) => `${name} is DOWN`));
});

test("the text of a list keeps the order of each resource's events", () => {
  const site = new Site(PERSON);
  for (const type of ["resource.started", "resource.stopped"])
    for (const resource of "abc") site.raise(type, { resource });
  site.raise("resource.started", { resource: "x" });
  site.raise("resource.stopped", { resource: "y" });
  site.raise("resource.started", { resource: "y" });
  site.run(6_000);
  expect(site.messages.at(-1)).toBe(
    "3 more events: 1 x resource.started (x); 1 x resource.stopped (y); 1 x resource.started (y)",
  );
});

test("a chat can show the whole list of a flapping resource with long error texts", () => {
  const site = new Site(PERSON);
  for (let round = 0; round < 200; round += 1) {
    const message = String(round).padEnd(1_000, ".");
    site.raise("cluster.problem", { severity: "error", resource: "y", message });
    site.raise("resource.stopped", { resource: "y" });
  }
  site.run(6_000);
  expect(site.cursor.index).toBe(400);
  expect(Math.max(...site.messages.map(({ length }) => length))).toBeLessThan(2_400);
});

test("no repeat is held back while an older notifier may take over", () => {
  const site = new Site(WARNINGS);
  site.step({ kind: "versions", isMixed: true });
  failFencing(site, 3);
  expect(site.messages).toEqual(site.log.map(({ message }) => message));
});

// Goal: whatever overtakes or is listed, every event arrives, and in order for its subject.
test.each(Array.from({ length: 60 }, (_, seed) => seed))("random flood, seed %i", (seed) => {
  const prng = new Prng(seed);
  const site = new Site(PERSON);
  const types = ["resource.alarm", "resource.stopped", "group.failover-completed"];
  for (let count = 0; count < 300; count += 1) {
    const severity = prng.below(8) === 0 ? "warning" : "info";
    const about = { severity, resource: `r${prng.below(12)}`, message: `#${count}` } as const;
    site.raise(types[prng.below(types.length)]!, about);
    if (prng.below(40) > 0) continue;
    const isAway = prng.below(2) === 0;
    site.answer = () => (isAway && prng.below(4) > 0 ? AWAY : { kind: "delivered" });
    site.run(prng.below(4) === 0 ? prng.below(40_000) : prng.below(500));
    if (prng.below(3) === 0) site.takeOver(PERSON);
  }
  site.answer = () => ({ kind: "delivered" });
  site.run(600_000);
  const told = site.received.flatMap(({ message, data }) => data["events"]?.split("\n") ?? message);
  const arrivals = [...new Set(told)].map((text) => site.log[Number(text.slice(1))]!);
  expect(arrivals).toHaveLength(300);
  for (const events of Map.groupBy(arrivals, subjectOf).values())
    expect(events).toEqual(events.toSorted(compareEvents));
  expect(site.cursor.index).toBe(300);
});
