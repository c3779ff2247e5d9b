import { type ClusterEvent, Prng, eventId } from "@quorate/core";
import { expect, test } from "vitest";
import {
  DELIVERY_DEFAULTS,
  type DeliveryCore,
  type DeliveryEffect,
  type DeliveryInput,
  createDeliveryCore,
} from "./delivery-core.ts";
import { BEGINNING, type Position, comparePositions, positionOf } from "./outbox-position.ts";
import type { DeliveryLimits } from "./recipient.ts";
import { type Route, wants } from "./routing.ts";
import type { DeliveryOutcome } from "./sink.ts";

const MAIL: Route = { name: "mail", match: ["node.*", "notifier.*"], severityMin: "info" };
const HOOK: Route = { name: "hook", match: ["*"], severityMin: "warning" };
const LIMITS: DeliveryLimits = {
  ...DELIVERY_DEFAULTS,
  retryMs: { first: 100, max: 800 },
  failingAfterMs: 1_500,
  queueMax: 4,
  commitIntervalMs: 50,
};

const event = (index: number, type = "node.lost", ordinal = 0): ClusterEvent => ({
  index,
  ordinal,
  type,
  severity: "error",
  atMs: 0,
  node: null,
  resource: null,
  message: "",
  data: {},
});
const at = (index: number, ordinal = 0): Position => ({ index, ordinal });

function describe(effect: DeliveryEffect): string {
  switch (effect.kind) {
    case "follow":
    case "unfollow":
      return effect.kind;
    case "deliver":
      return `deliver:${eventId(effect.event)}`;
    case "commitCursor":
      return `commit:${effect.position.index}.${effect.position.ordinal}`;
    case "raiseAlarm":
    case "keepLetter":
      return effect.alarm.type;
  }
}

const ANSWERS: Readonly<Record<string, DeliveryOutcome>> = {
  ok: { kind: "delivered" },
  no: { kind: "failed", reason: "no answer" },
  busy: { kind: "failed", reason: "451 busy", isOfEvent: true },
  never: { kind: "misconfigured", reason: "535 wrong password" },
  refused: { kind: "refused", reason: "554 not taken" },
  gone: { kind: "gone", reason: "410" },
};

type Word =
  | DeliveryInput
  | "kept"
  | "not kept"
  | "ok"
  | "no"
  | "busy"
  | "never"
  | "refused"
  | "gone"
  | "saved";

/**
 * Creates a delivery core with one mail recipient. The returned function `say` passes an input to
 * the core, with the latest subscription and delivery ids filled in, and returns the effects as
 * text.
 */
function setUpCore(limits = LIMITS): {
  core: DeliveryCore;
  say: (input: Word, nowMs: number) => string;
} {
  const core = createDeliveryCore({ routes: [MAIL], limits });
  let deliveryId = 0;
  let followId = 0;
  let letterId = 0;
  let position = BEGINNING;
  const inputOf = (word: Word): DeliveryInput => {
    if (word === "saved") return { kind: "committed", recipient: "mail", position, ok: true };
    if (word === "kept" || word === "not kept") {
      return { kind: "recorded", recipient: "mail", letterId, ok: word === "kept" };
    }
    if (typeof word === "string")
      return { kind: "answered", recipient: "mail", deliveryId, outcome: ANSWERS[word]! };
    if (word.kind === "event" && word.followId === 0) return { ...word, followId };
    if (word.kind === "answered" && word.deliveryId === 0) return { ...word, deliveryId };
    return word;
  };
  return {
    core,
    say(input, nowMs) {
      const effects = core.step(inputOf(input), nowMs);
      for (const effect of effects) {
        if (effect.kind === "deliver") deliveryId = effect.deliveryId;
        if (effect.kind === "keepLetter") letterId = effect.letterId;
        if (effect.kind === "follow") followId = effect.followId;
        if (effect.kind === "commitCursor") position = effect.position;
      }
      return effects.map(describe).join(" ");
    },
  };
}

/** Builds an event input. If `followId` is 0, the id of the latest outbox subscription is used. */
const eventInput = (one: ClusterEvent, followId = 0): DeliveryInput => ({
  kind: "event",
  recipient: "mail",
  followId,
  event: one,
});
const activate = (position = BEGINNING): DeliveryInput => ({
  kind: "activate",
  cursors: [{ recipient: "mail", position }],
});

/** Answers the latest delivery with an outcome that has no shorthand in `ANSWERS`. */
const answer = (outcome: DeliveryOutcome): DeliveryInput => {
  return { kind: "answered", recipient: "mail", deliveryId: 0, outcome };
};

test("delivers in order, one at a time, and commits the cursor at most once per interval", () => {
  const { say, core } = setUpCore();
  expect(say(activate(), 0)).toBe("follow");
  expect(say(eventInput(event(1)), 1)).toBe("deliver:1.0");
  expect(say(eventInput(event(2)), 2)).toBe("");
  expect(say("ok", 3)).toBe("deliver:2.0 commit:1.0");
  expect(say("saved", 5)).toBe("");
  expect(say("ok", 10)).toBe("");
  expect(core.nextWakeMs()).toBe(55);
  expect(say({ kind: "tick" }, 55)).toBe("commit:2.0");
  expect(say("saved", 56)).toBe("");
  expect(core.nextWakeMs()).toBeNull();
});

test("lets a copy accept a batch of queued events and continues after the batch", () => {
  const route = { ...MAIL, name: "copy", isCopy: true } as const;
  const core = createDeliveryCore({ routes: [route], limits: { ...LIMITS, queueMax: 9 } });
  const delivered: string[] = [];
  let followId = 0;
  let deliveryId = 0;
  const step = (input: DeliveryInput): void => {
    for (const effect of core.step(input, 0)) {
      if (effect.kind === "follow") ({ followId } = effect);
      if (effect.kind !== "deliver") continue;
      ({ deliveryId } = effect);
      delivered.push([effect.event, ...(effect.next ?? [])].map(eventId).join(" "));
    }
  };
  const answered = (more: number): void => {
    const outcome = { kind: "delivered", more } as const;
    step({ kind: "answered", recipient: "copy", deliveryId, outcome });
  };
  step({ kind: "activate", cursors: [{ recipient: "copy", position: BEGINNING }] });
  for (let index = 1; index <= 5; index += 1)
    step({ kind: "event", recipient: "copy", followId, event: event(index) });
  answered(0);
  answered(2);
  answered(0);
  expect(delivered).toEqual(["1.0", "2.0 3.0 4.0 5.0", "5.0"]);
  expect(core.status()).toMatchObject([{ waiting: 0, done: { index: 5 } }]);
});

test("advances the cursor over unwanted events, but never past a queued event", () => {
  const { say } = setUpCore();
  say(activate(), 0);
  expect(say(eventInput(event(1, "cib.changed")), 1)).toBe("commit:1.0");
  say("saved", 2);
  expect(say(eventInput(event(2)), 100)).toBe("deliver:2.0");
  expect(say(eventInput(event(3, "cib.changed")), 101)).toBe("");
  expect(say("ok", 102)).toBe("commit:3.0");
});

test("retries a failed delivery with backoff and holds back later events", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  say(eventInput(event(2)), 0);
  const pauses: number[] = [];
  let nowMs = 0;
  for (let failures = 0; failures < 6; failures += 1) {
    say("no", nowMs);
    const wakeMs = core.nextWakeMs() ?? 0;
    pauses.push(wakeMs - nowMs);
    nowMs = wakeMs;
    expect(say({ kind: "tick" }, nowMs - 1)).toBe("");
    expect(say({ kind: "tick" }, nowMs)).toBe("deliver:1.0");
  }
  expect(pauses).toEqual([100, 200, 400, 800, 800, 800]);
});

test("raises delivery-failing once after a long delay, and delivery-recovered once", () => {
  const { say } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  expect(say("no", 1)).toBe("");
  expect([say({ kind: "tick" }, 1_000), say("no", 1_000)]).toEqual(["deliver:1.0", ""]);
  expect([say({ kind: "tick" }, 2_000), say("no", 2_000)]).toEqual([
    "deliver:1.0",
    "notifier.delivery-failing",
  ]);
  expect([say({ kind: "tick" }, 9_000), say("no", 9_000)]).toEqual(["deliver:1.0", ""]);
  expect([say({ kind: "tick" }, 19_000), say("ok", 19_000)]).toEqual([
    "deliver:1.0",
    "notifier.delivery-recovered commit:1.0",
  ]);
});

test("raises delivery-failing while a slow delivery is still in progress", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  expect(core.nextWakeMs()).toBe(1_500);
  expect([say({ kind: "tick" }, 1_499), say({ kind: "tick" }, 1_500)]).toEqual([
    "",
    "notifier.delivery-failing",
  ]);
  expect(core.nextWakeMs()).toBeNull();
  expect(say("ok", 9_000)).toBe("notifier.delivery-recovered commit:1.0");
});

test("dead-letters a refused event at once and delivers the next", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1, `node.${"x".repeat(700_000)}`)), 0);
  say(eventInput(event(2)), 0);
  const [failed] = core.status();
  expect(failed?.waiting).toBe(2);
  const outcome = { kind: "refused", reason: "y".repeat(700_000) } as const;
  const effects = core.step({ kind: "answered", recipient: "mail", deliveryId: 2, outcome }, 1);
  expect(effects.map(describe)).toEqual(["notifier.dead-letter", "deliver:2.0"]);
  expect(JSON.stringify(effects[0]).length, "the alarm can be delivered itself").toBeLessThan(
    2_000,
  );
  expect(core.status()[0]).toMatchObject({ deadLetters: 1, waiting: 1 });
});

test("keeps delivering, but moves the cursor past a dead letter only once it is committed", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  for (const index of [1, 2, 3]) say(eventInput(event(index)), 0);
  expect(say("ok", 1)).toBe("deliver:2.0 commit:1.0");
  say("saved", 2);
  expect(say("refused", 60)).toBe("notifier.dead-letter deliver:3.0");
  expect([say("ok", 61), core.status()[0]?.done]).toEqual(["", at(1)]);
  expect([say("not kept", 3_000), core.nextWakeMs()]).toEqual(["", 5_000]);
  expect(say({ kind: "tick" }, 5_000)).toBe("notifier.dead-letter");
  expect(say("kept", 5_001)).toBe("commit:3.0");
});

test("dead-letters only two events if a recipient refuses everything, and queues the rest", () => {
  const { say, core } = setUpCore({ ...LIMITS, queueMax: 99, commitIntervalMs: 1e6 });
  say(activate(), 0);
  for (let index = 1; index <= 7; index += 1) say(eventInput(event(index)), 0);
  expect(say("refused", 1)).toBe("notifier.dead-letter deliver:2.0");
  expect(say("refused", 1)).toBe("notifier.dead-letter deliver:3.0");
  expect(say("refused", 1)).toBe("notifier.delivery-failing deliver:4.0");
  expect(say("refused", 1)).toBe("");
  expect([say({ kind: "tick" }, 100), say({ kind: "tick" }, 101)]).toEqual(["", "deliver:3.0"]);
  expect(say("refused", 101)).toBe("deliver:5.0");
  expect(say("refused", 101)).toBe("");
  expect([say({ kind: "tick" }, 300), say({ kind: "tick" }, 301)]).toEqual(["", "deliver:3.0"]);
  expect(say("ok", 302)).toBe("notifier.delivery-recovered deliver:4.0");
  expect(core.status()[0]).toMatchObject({ deadLetters: 2, waiting: 4 });
});

test("skips ahead of an event that keeps failing, and eventually dead-letters it", () => {
  const { say, core } = setUpCore({
    ...LIMITS,
    queueMax: 99,
    commitIntervalMs: 0,
    failingAfterMs: 1e9,
  });
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  say(eventInput(event(2)), 0);
  let nowMs = 0;
  for (let tries = 1; tries < 8; tries += 1) {
    expect(say("busy", nowMs)).toBe("");
    nowMs = core.nextWakeMs() ?? 0;
    expect(say({ kind: "tick" }, nowMs)).toBe("deliver:1.0");
  }
  expect(say("busy", nowMs)).toBe("deliver:2.0");
  expect(say("ok", nowMs)).toBe("");
  expect(say({ kind: "tick" }, nowMs + 100)).toBe("deliver:1.0");
  expect(say("busy", nowMs + 100)).toBe("");
  for (const index of [3, 4]) {
    // A new event triggers an immediate retry.
    expect(say(eventInput(event(index)), nowMs + 200)).toBe("deliver:1.0");
    expect(say("busy", nowMs + 200)).toBe(`deliver:${index}.0`);
    expect(say("ok", nowMs + 200)).toBe("");
  }
  say(eventInput(event(5)), nowMs + 200);
  expect(say("busy", nowMs + 200)).toBe("notifier.dead-letter deliver:5.0");
  expect(core.status()[0]).toMatchObject({ deadLetters: 1, waiting: 1 });
});

test("sends a redelivery only to its recipient, and dead-letters it under the original id", () => {
  const original = event(7, "cib.changed");
  const again = { ...event(50, "notifier.redelivery"), data: { recipient: "mail" }, original };
  expect([MAIL, HOOK].map((route) => wants(route, again))).toEqual([true, false]);
  const named = { ...MAIL, name: "mail/ada" };
  expect(
    [{ sink: "mail" }, { alias: "mail" }, {}].map((of) => wants({ ...named, ...of }, again)),
  ).toEqual([true, true, false]);
  expect(wants({ ...HOOK, isCopy: true }, again)).toBe(true);
  const { core, say } = setUpCore();
  say(activate(), 0);
  expect(say(eventInput(again), 0)).toBe("deliver:7.0");
  const [alarm] = core.step(
    { kind: "answered", recipient: "mail", deliveryId: 2, outcome: ANSWERS["refused"]! },
    1,
  );
  expect(alarm).toMatchObject({ alarm: { data: { event: "7.0", type: "cib.changed" } } });
});

test("stops delivering to an unsubscribed recipient and keeps its cursor moving", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  say(eventInput(event(2)), 0);
  expect(say("gone", 1)).toBe("notifier.recipient-ended commit:2.0");
  say("saved", 2);
  expect(say(eventInput(event(3)), 100)).toBe("commit:3.0");
  expect(core.status()[0]).toMatchObject({ deadLetters: 0, waiting: 0, lastError: "410" });
});

test("resumes delivery at once after a successful test, even to an unsubscribed recipient", () => {
  const { say } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  expect([say("never", 1), say({ kind: "tick" }, 50)]).toEqual(["notifier.delivery-failing", ""]);
  const worked = { kind: "worked", recipient: "mail" } as const;
  expect(say(worked, 51)).toBe("notifier.delivery-recovered deliver:1.0");
  expect(say("gone", 60)).toBe("notifier.recipient-ended commit:1.0");
  expect(say(worked, 70)).toBe("notifier.delivery-recovered");
  expect(say(eventInput(event(2)), 80)).toBe("deliver:2.0");
});

test("raises delivery-recovered even if another notifier raised delivery-failing", () => {
  const { say } = setUpCore();
  say(activate(), 0);
  say({ kind: "troubled", recipients: ["mail", "unknown"] }, 0);
  expect(say(eventInput(event(1)), 0)).toBe("deliver:1.0");
  expect(say("ok", 1)).toBe("notifier.delivery-recovered commit:1.0");
});

test("reports a misconfiguration at once, keeps the event, and retries when a new event arrives", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  expect(say("never", 1)).toBe("notifier.delivery-failing");
  expect(say({ kind: "tick" }, 200)).toBe("deliver:1.0");
  let nowMs = 200;
  for (let tries = 0; tries < 20; tries += 1) {
    say("never", nowMs);
    nowMs = core.nextWakeMs() ?? 0;
    say({ kind: "tick" }, nowMs);
  }
  say("never", nowMs);
  expect(core.nextWakeMs()).toBe(nowMs + 3_600_000);
  expect(say(eventInput(event(2)), nowMs + 799)).toBe("");
  expect(say({ kind: "tick" }, nowMs + 800)).toBe("deliver:1.0");
});

test("dead-letters an event after deadLetterAfter attempts and delivers the next", () => {
  const { say, core } = setUpCore({ ...LIMITS, deadLetterAfter: 2, failingAfterMs: 1e9 });
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  say(eventInput(event(2)), 0);
  say("no", 1);
  say({ kind: "tick" }, 500);
  expect(say("no", 500)).toBe("notifier.dead-letter deliver:2.0");
  expect(core.status()[0]).toMatchObject({ deadLetters: 1, waiting: 1 });
});

test("pauses reading when the queue is full and resumes after the last event read", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  for (const index of [1, 2, 3]) say(eventInput(event(index)), 0);
  expect(say(eventInput(event(4)), 0)).toBe("unfollow");
  expect(say(eventInput(event(5)), 0)).toBe("");
  expect(core.position("mail")).toEqual(at(4));
  say("ok", 1);
  expect(say("ok", 2)).toBe("follow deliver:3.0");
  expect(say(eventInput(event(4)), 3)).toBe("");
  expect(core.status()[0]?.waiting).toBe(2);
});

test("ignores late events from a closed subscription, so that none is skipped", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  for (const index of [1, 2, 3, 4]) say(eventInput(event(index)), 0);
  say(eventInput(event(5), 1), 0);
  say("ok", 1);
  say("ok", 2);
  expect(say(eventInput(event(6), 1), 3)).toBe("");
  expect(core.position("mail")).toEqual(at(4));
  say(eventInput(event(5)), 4);
  expect(core.position("mail")).toEqual(at(5));
});

test("starts no delivery while draining, but commits the one in progress", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  say(eventInput(event(2)), 0);
  expect(say({ kind: "drain" }, 1)).toBe("unfollow");
  expect(say("ok", 2)).toBe("commit:1.0");
  expect(say("saved", 3)).toBe("");
  expect(core.nextWakeMs()).toBeNull();
});

test("does not let a hung recipient delay the others", () => {
  const core = createDeliveryCore({ routes: [MAIL, HOOK], limits: LIMITS });
  const follows = core
    .step({ kind: "activate", cursors: [] }, 0)
    .filter((effect) => effect.kind === "follow");
  const delivers = follows
    .flatMap(({ recipient, followId }) =>
      core.step({ kind: "event", recipient, followId, event: event(1) }, 0),
    )
    .filter((effect) => effect.kind === "deliver");
  const second = core.step(
    {
      kind: "answered",
      recipient: "hook",
      deliveryId: delivers[1]?.deliveryId ?? 0,
      outcome: { kind: "delivered" },
    },
    1,
  );
  expect(second.map(describe)).toEqual(["commit:1.0"]);
});

test("delivers to each address of a sink separately; the sink's cursor follows the slowest", () => {
  const [ada, bob] = ["ops/ada@x", "ops/bob@x"].map((name): Route => ({
    ...MAIL,
    name,
    sink: "ops",
  }));
  const core = createDeliveryCore({
    routes: [ada!, bob!],
    limits: { ...LIMITS, commitIntervalMs: 0 },
  });
  const cursors = [
    { recipient: "ops", position: at(1) },
    ...[ada!, bob!].map(({ name }) => ({ recipient: name, position: at(1) })),
  ];
  const seen: string[] = [];
  const step = (input: DeliveryInput): readonly DeliveryEffect[] => {
    const effects = core.step(input, 10);
    for (const effect of effects) {
      if (effect.kind === "commitCursor") seen.push(`${effect.recipient} ${effect.position.index}`);
    }
    return effects;
  };
  const follows = step({ kind: "activate", cursors }).filter(({ kind }) => kind === "follow");
  const ids = follows.flatMap((follow) => {
    const { recipient, followId } = follow as Extract<DeliveryEffect, { kind: "follow" }>;
    return step({ kind: "event", recipient, followId, event: event(2) }).flatMap((effect) =>
      effect.kind === "deliver" ? [effect] : [],
    );
  });
  step({
    kind: "answered",
    recipient: ids[0]!.recipient,
    deliveryId: ids[0]!.deliveryId,
    outcome: { kind: "delivered" },
  });
  expect(seen).toEqual(["ops/ada@x 2"]);
  step({
    kind: "answered",
    recipient: ids[1]!.recipient,
    deliveryId: ids[1]!.deliveryId,
    outcome: { kind: "delivered" },
  });
  expect(seen).toEqual(["ops/ada@x 2", "ops/bob@x 2", "ops 2"]);
  step({ kind: "committed", recipient: "ops", position: at(2), ok: false });
  expect(seen.slice(3)).toEqual(["ops 2"]);
});

test("advances the cursors of removed recipients and aliases after ten minutes", () => {
  const routes: Route[] = [
    { ...MAIL, name: "ops", alias: "ops/ada@x" },
    { ...MAIL, name: "hook", match: ["cib.*"] },
  ];
  const core = createDeliveryCore({ routes, limits: { ...LIMITS, failingAfterMs: 1e9 } });
  const names = ["ops", "ops/ada@x", "hook", "removed"];
  const effects = [
    ...core.step(
      { kind: "activate", cursors: names.map((recipient) => ({ recipient, position: at(1) })) },
      0,
    ),
  ];
  for (const follow of effects.filter(({ kind }) => kind === "follow")) {
    const { recipient, followId } = follow as Extract<DeliveryEffect, { kind: "follow" }>;
    core.step({ kind: "event", recipient, followId, event: event(2) }, 1);
  }
  expect(core.nextWakeMs()).toBe(600_000);
  expect(core.step({ kind: "tick" }, 599_999)).toEqual([]);
  expect(
    core
      .step({ kind: "tick" }, 600_000)
      .map((effect) =>
        effect.kind === "commitCursor"
          ? `${effect.recipient} ${effect.position.index}`
          : effect.kind,
      ),
  ).toEqual(["removed 2"]);
});

test("drops all state on deactivation and ignores late results", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  expect(say({ kind: "deactivate" }, 1)).toBe("unfollow");
  expect(say(eventInput(event(2)), 1)).toBe("");
  expect(core.nextWakeMs()).toBeNull();
  expect(say(activate(at(0)), 2)).toBe("follow");
  expect(say("ok", 3)).toBe("");
  expect(say(eventInput(event(1)), 4)).toBe("deliver:1.0");
  expect(
    say({ kind: "answered", recipient: "mail", deliveryId: 1, outcome: { kind: "delivered" } }, 5),
  ).toBe("");
  expect(core.status()[0]?.waiting).toBe(1);
});

test("retries a failed cursor commit with backoff", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 0);
  expect(say("ok", 1)).toBe("commit:1.0");
  expect(say({ kind: "committed", recipient: "mail", position: at(1), ok: false }, 10)).toBe("");
  expect(say({ kind: "tick" }, 60)).toBe("commit:1.0");
  const pauses = Array.from({ length: 8 }, () => {
    say({ kind: "committed", recipient: "mail", position: at(1), ok: false }, 1_000);
    const wakeMs = core.nextWakeMs()!;
    expect(say({ kind: "tick" }, wakeMs)).toBe("commit:1.0");
    return wakeMs - 1_000;
  });
  expect(pauses).toEqual([100, 200, 400, 800, 1_600, 1_600, 1_600, 1_600]);
});

test("starts no delivery after yielding, but commits results that still arrive", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 1);
  say(eventInput(event(2)), 1);
  expect(say({ kind: "yield" }, 2)).toBe("unfollow");
  expect([core.active(), core.status()]).toEqual([false, []]);
  expect(say("ok", 3)).toBe("commit:1.0");
  expect(core.nextWakeMs()).toBe(null);
  expect(say(activate(at(1)), 4)).toBe("follow");
  expect(core.active()).toBe(true);
  expect(say(eventInput(event(2)), 5)).toBe("deliver:2.0");
});

// Under any failures and crashes, every event that a recipient subscribes to must be delivered at
// least once or dead-lettered, and the committed cursor must never pass an event that is still
// pending. If recipients are only temporarily unavailable, all events must arrive, in order apart
// from duplicates.
test.each(Array.from({ length: 300 }, (_, seed) => seed))(
  "random failures, crashes and handovers, seed %i",
  (seed) => {
    const prng = new Prng(seed);
    /** True if the recipients are reachable but reject certain events. */
    const arePicky = seed % 3 === 0;
    const givenUp = new Set<string>();
    const sinks = [MAIL, HOOK];
    const outbox = Array.from({ length: 30 }, (_, index) =>
      event(
        1 + (index >> 1),
        ["node.lost", "cib.changed", arePicky ? "node.up" : "notifier.test"][prng.below(3)],
        index & 1,
      ),
    );
    const cursors = new Map<string, Position>();
    const got = new Map<string, string[]>(sinks.map((sink) => [sink.name, []]));
    let published = prng.below(10);
    let nowMs = 0;
    // The queue must hold several events. The core tries a later event to learn whether the
    // recipient rejects only one event or all events.
    const limits = { ...LIMITS, queueMax: (arePicky ? 6 : 1) + prng.below(5) };

    for (let incarnation = 0; incarnation < 200; incarnation += 1) {
      const core = createDeliveryCore({ routes: sinks, limits });
      /**
       * Open outbox subscriptions. Their in-flight events (`sent`) arrive even after they close.
       */
      const readings = new Map<string, { followId: number; after: Position }>();
      const sent: Extract<DeliveryInput, { kind: "event" }>[] = [];
      const due: { atMs: number; input: DeliveryInput }[] = [];
      const perform = (effect: DeliveryEffect): void => {
        if (effect.kind === "follow")
          readings.set(effect.recipient, {
            followId: effect.followId,
            after: core.position(effect.recipient),
          });
        if (effect.kind === "unfollow") readings.delete(effect.recipient);
        if (effect.kind === "keepLetter") {
          const { recipient, letterId, alarm } = effect;
          const isKept = prng.below(3) > 0;
          if (isKept) givenUp.add(`${recipient} ${alarm.data["event"]}`);
          // A successful write may still be reported as failed.
          const ok = isKept && prng.below(4) > 0;
          due.push({
            atMs: nowMs + prng.below(100),
            input: { kind: "recorded", recipient, letterId, ok },
          });
        }
        if (effect.kind === "deliver") {
          const { recipient, deliveryId } = effect;
          const isDisliked = arePicky && effect.event.index === 4;
          const arrives = !isDisliked && prng.below(3) > 0;
          if (arrives) got.get(recipient)?.push(eventId(effect.event));
          // A successful delivery may be reported as failed if the acknowledgement is lost.
          const ok = arrives && prng.below(4) > 0;
          const answers = [ANSWERS["busy"]!, ANSWERS["never"]!, ANSWERS["refused"]!];
          const failure = isDisliked ? answers[(seed / 3) % 3]! : ANSWERS["no"]!;
          const outcome = ok ? ANSWERS["ok"]! : failure;
          const input: DeliveryInput = { kind: "answered", recipient, deliveryId, outcome };
          due.push({ atMs: nowMs + prng.below(200), input });
        }
        if (effect.kind === "commitCursor") {
          const { recipient, position } = effect;
          const sink = sinks.find(({ name }) => name === recipient) ?? MAIL;
          const passed = outbox
            .filter((one) => wants(sink, one) && comparePositions(positionOf(one), position) <= 0)
            .map(eventId);
          const missing = passed.filter(
            (id) => got.get(recipient)?.includes(id) !== true && !givenUp.has(`${recipient} ${id}`),
          );
          if (missing.length > 0) throw new Error(`the cursor passed ${missing.join(" ")}`);
          const ok = prng.below(4) > 0;
          if (ok) cursors.set(recipient, position);
          due.push({
            atMs: nowMs + prng.below(100),
            input: { kind: "committed", recipient, position, ok: ok && prng.below(5) > 0 },
          });
        }
      };
      const step = (input: DeliveryInput): void => core.step(input, nowMs).forEach(perform);
      step({
        kind: "activate",
        cursors: [...cursors].map(([recipient, position]) => ({ recipient, position })),
      });
      const lifetime = incarnation < 6 ? prng.below(40) : 100_000;
      for (let steps = 0; steps < lifetime; steps += 1) {
        published = Math.min(outbox.length, published + prng.below(3));
        for (const [recipient, reading] of readings) {
          // A broken stream reopens at the core's current position, which repeats some events.
          if (prng.below(20) === 0) reading.after = core.position(recipient);
          for (const next of outbox
            .slice(0, published)
            .filter((one) => comparePositions(positionOf(one), reading.after) > 0)
            .slice(0, prng.below(4))) {
            sent.push({ kind: "event", recipient, followId: reading.followId, event: next });
            reading.after = positionOf(next);
          }
        }
        for (const input of sent.splice(0, prng.below(4))) step(input);
        due.sort((a, b) => a.atMs - b.atMs);
        const isOver = published === outbox.length && sent.length === 0;
        const times = [due[0]?.atMs, core.nextWakeMs(), isOver ? null : nowMs + 50].flatMap(
          (time) => time ?? [],
        );
        nowMs = Math.max(nowMs, times.length === 0 ? nowMs + 50 : Math.min(...times));
        step(
          due[0] !== undefined && due[0].atMs <= nowMs
            ? (due.shift()?.input ?? { kind: "tick" })
            : { kind: "tick" },
        );
        if (core.status().some((one) => one.waiting > limits.queueMax))
          throw new Error("more is held than allowed");
        const end = outbox.at(-1);
        if (incarnation >= 6 && steps > 5_000)
          throw new Error(`does not come to rest: ${JSON.stringify(core.status())}`);
        if (
          published === outbox.length &&
          end !== undefined &&
          core.status().every((one) => comparePositions(one.done, positionOf(end)) === 0) &&
          due.length === 0 &&
          sent.length === 0
        )
          break;
      }
      if (incarnation >= 6) break;
    }

    for (const sink of sinks) {
      const wanted = outbox.filter((one) => wants(sink, one)).map(eventId);
      const arrived = [...new Set(got.get(sink.name))];
      if (arePicky)
        expect(
          wanted.filter((id) => !arrived.includes(id) && !givenUp.has(`${sink.name} ${id}`)),
        ).toEqual([]);
      else expect(arrived).toEqual(wanted);
    }
  },
);

test("adds and removes recipients without duplicate deliveries", () => {
  const core = createDeliveryCore({ routes: [MAIL], limits: LIMITS });
  const delivered: string[] = [];
  /**
   * Performs all effects as if every delivery succeeded at once. The outbox holds events 1 to
   * `last`.
   */
  const settle = (input: DeliveryInput, last: number): void => {
    for (const effect of core.step(input, 0)) {
      const { kind } = effect;
      if (kind === "follow") {
        const { recipient, followId } = effect;
        const from = core.position(recipient).index;
        for (let index = from + 1; index <= last; index += 1)
          settle({ kind: "event", recipient, followId, event: event(index) }, last);
      }
      if (kind === "unfollow") delivered.push(`${effect.recipient} ends`);
      if (kind !== "deliver") continue;
      const { recipient, deliveryId } = effect;
      delivered.push(`${recipient} ${effect.event.index}`);
      settle({ kind: "answered", recipient, deliveryId, outcome: ANSWERS["ok"]! }, last);
    }
  };
  const alert: Route = { ...MAIL, name: "alerts/file" };
  settle({ kind: "activate", cursors: [{ recipient: "mail", position: at(1) }] }, 3);
  const cursors = [
    { recipient: "mail", position: at(1) },
    { recipient: "alerts/file", position: at(2) },
  ];
  settle({ kind: "routes", routes: [MAIL, alert], cursors }, 3);
  settle({ kind: "routes", routes: [{ ...alert, match: ["dc.*"] }], cursors }, 3);
  expect(delivered).toEqual(["mail 2", "mail 3", "alerts/file 3", "mail ends"]);
  expect(core.status().map(({ name, done }) => [name, done.index])).toEqual([["alerts/file", 3]]);
});

test("keeps an in-flight delivery across a route change, and applies new filters to later events", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  expect(say(eventInput(event(1)), 1)).toBe("deliver:1.0");
  const routes = [{ ...MAIL, match: ["dc.*"] }];
  expect(say({ kind: "routes", routes, cursors: [] }, 2)).toBe("");
  expect(say(eventInput(event(2)), 3)).toBe("");
  expect(say("ok", 4)).toBe("commit:2.0");
  expect(say(eventInput(event(3, "dc.elected")), 5)).toBe("deliver:3.0");
  expect(core.position("mail")).toEqual(at(3));
});

test("accepts no new recipients while draining", () => {
  const { say } = setUpCore();
  say(activate(), 0);
  say({ kind: "drain" }, 1);
  const routes = [MAIL, HOOK];
  expect(say({ kind: "routes", routes, cursors: [] }, 2)).toBe("");
});

test("resends the events that a recipient lost, then continues", () => {
  const { say, core } = setUpCore();
  say(activate(at(3)), 0);
  expect(say(eventInput(event(4)), 1)).toBe("deliver:4.0");
  const back: DeliveryOutcome = { kind: "behind", after: at(1) };
  expect(say(answer(back), 2)).toBe("follow");
  expect(core.position("mail")).toEqual(at(1));
  expect(say(eventInput(event(2)), 3)).toBe("deliver:2.0");
  expect(say("ok", 4), "the cursor stays where it was").toBe("notifier.events-repeated");
  expect([say(eventInput(event(3)), 5), say("ok", 6)]).toEqual(["deliver:3.0", ""]);
  expect([say(eventInput(event(4)), 7), say("ok", 8)]).toEqual(["deliver:4.0", "commit:4.0"]);
});

test("counts a recipient as failing if it reports a loss twice without accepting an event", () => {
  const { say, core } = setUpCore();
  say(activate(at(3)), 0);
  say(eventInput(event(4)), 1);
  expect(say(answer({ kind: "behind", after: at(2) }), 2)).toBe("follow");
  expect(say(eventInput(event(3)), 3)).toBe("deliver:3.0");
  expect(say(answer({ kind: "behind", after: at(1) }), 4)).toBe("");
  expect(core.status()[0]).toMatchObject({
    failures: 1,
    lastError: expect.stringContaining("is missing earlier events"),
  });
  expect(core.nextWakeMs()).toBe(104);
});

test("skips events for a disabled recipient without raising an alarm", () => {
  const { say, core } = setUpCore();
  say(activate(), 0);
  say(eventInput(event(1)), 1);
  expect(say(answer({ kind: "off", reason: "it is off" }), 5_000)).toBe("commit:1.0");
  expect(core.status()[0]).toMatchObject({ waiting: 0, failures: 0, lastError: "it is off" });
});

test.each([
  { name: "a failing recipient is an error", route: HOOK, severity: "error" },
  {
    name: "a failing archive copy is a warning",
    route: { ...HOOK, isCopy: true } as const,
    severity: "warning",
  },
])("$name", ({ route, severity }) => {
  const core = createDeliveryCore({ routes: [route], limits: LIMITS });
  const inputs: DeliveryInput[] = [
    { kind: "activate", cursors: [] },
    { kind: "event", recipient: "hook", followId: 1, event: event(1) },
    { kind: "answered", recipient: "hook", deliveryId: 2, outcome: ANSWERS["never"]! },
  ];
  const effects = inputs.flatMap((input) => core.step(input, 0));
  const severities = effects.flatMap((effect) =>
    effect.kind === "raiseAlarm" ? effect.alarm.severity : [],
  );
  expect(severities).toEqual([severity]);
});

test("batches info events for a copy, and sends more severe events at once", () => {
  const route = { name: "copy", match: ["*"], severityMin: "info", isCopy: true } as const;
  const core = createDeliveryCore({ routes: [route], limits: { ...LIMITS, queueMax: 256 } });
  let deliveryId = 0;
  const say = (input: DeliveryInput, nowMs: number): string => {
    const delivery = core.step(input, nowMs).find((effect) => effect.kind === "deliver");
    if (delivery === undefined) return "";
    deliveryId = delivery.deliveryId;
    return [delivery.event, ...(delivery.next ?? [])].map(({ index }) => index).join(" ");
  };
  const take = (index: number, severity: ClusterEvent["severity"] = "info"): DeliveryInput => {
    const one = { ...event(index, "cib.changed"), severity };
    return { kind: "event", recipient: "copy", followId: 1, event: one };
  };
  const taken = (more = 0): DeliveryInput => {
    const outcome = { kind: "delivered", more } as const;
    return { kind: "answered", recipient: "copy", deliveryId, outcome };
  };
  say({ kind: "activate", cursors: [] }, 0);
  expect(say(take(1), 1)).toBe("1");
  expect([say(taken(), 5), say(take(2), 6), say(take(3), 50)]).toEqual(["", "", ""]);
  expect([say({ kind: "tick" }, 254), say({ kind: "tick" }, 255)]).toEqual(["", "2 3"]);
  expect([say(taken(1), 260), say(take(4), 270), say(take(5, "error"), 280)]).toEqual([
    "",
    "",
    "4 5",
  ]);
  expect([say(take(6, "warning"), 281), say(taken(1), 282)]).toEqual(["", "6"]);
  say(taken(), 283);
  const many = Array.from({ length: 64 }, (_, at) => say(take(7 + at), 284));
  expect(many.map((text) => text.split(" ").length)).toEqual([...Array<number>(63).fill(1), 64]);
});

test("a copy that was expected to start empty is filled without an alarm", () => {
  const { say } = setUpCore();
  say(activate(at(1)), 0);
  say(eventInput(event(2)), 1);
  expect(say(answer({ kind: "behind", after: BEGINNING, isExpected: true }), 2)).toBe("follow");
  expect([say(eventInput(event(1)), 3), say("ok", 4)]).toEqual(["deliver:1.0", ""]);
});
