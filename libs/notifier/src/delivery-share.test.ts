/** Tests the delivery core of a notifier that has only some of the sinks. */
import { expect, test } from "vitest";
import { DELIVERY_DEFAULTS, type DeliveryEffect, createDeliveryCore } from "./delivery-core.ts";
import { ALL_SINKS, type Share } from "./delivery-share.ts";
import type { DeliveryOutcome } from "./sink.ts";

const ALL = { match: ["*"], severityMin: "info" } as const;
const ROUTES = [
  { ...ALL, name: "hook" },
  { ...ALL, name: "ops/ada@x", sink: "ops" },
  { ...ALL, name: "ops/bob@x", sink: "ops" },
  { ...ALL, name: "boss", alias: "boss/eve@x" },
];
const CURSORS = [...ROUTES.map(({ name }) => name), "ops", "boss/eve@x"].map((recipient) => ({
  recipient,
  position: { index: 1, ordinal: 0 },
}));
const ABOUT = { severity: "error", atMs: 0, node: null, resource: null, data: {} } as const;
const EVENT = { index: 2, ordinal: 0, type: "node.lost", message: "", ...ABOUT };

/** Activates a core, and starts the delivery of one event to each recipient of the share. */
function deliver(share: Share, routes = ROUTES) {
  const core = createDeliveryCore({ routes, limits: DELIVERY_DEFAULTS });
  const deliveries = core
    .step({ kind: "activate", cursors: CURSORS, share }, 0)
    .filter((effect) => effect.kind === "follow")
    .flatMap((follow) => core.step({ ...follow, kind: "event", event: EVENT }, 0))
    .filter((effect) => effect.kind === "deliver");
  const answer = (outcome: DeliveryOutcome): readonly DeliveryEffect[] =>
    deliveries.flatMap((one) => core.step({ ...one, kind: "answered", outcome }, 10_000));
  return { core, answer };
}

const texts = (effects: readonly DeliveryEffect[]): readonly string[] =>
  effects.map((effect) => `${effect.kind} ${"recipient" in effect ? effect.recipient : ""}`);

test.each([
  { isDefault: true, sinks: ["boss", "ops"] },
  { isDefault: false, sinks: ["hook"] },
])("never moves the cursors of the sinks of another node: %o", (share) => {
  const { core, answer } = deliver(share);
  const effects = [...answer({ kind: "delivered" }), ...core.step({ kind: "tick" }, 3_600_000)];
  expect(texts(effects)).toEqual(["commitCursor hook"]);
  expect(core.active()).toBe(share.isDefault);
});

test("a node that has taken over a sink leaves the cursor of a sink that it lacks alone", () => {
  const routes = ROUTES.filter(({ name }) => name !== "boss");
  const { core, answer } = deliver({ isDefault: false, sinks: ["hook"] }, routes);
  const effects = [...answer({ kind: "delivered" }), ...core.step({ kind: "tick" }, 3_600_000)];
  expect(texts(effects)).toEqual(["commitCursor hook"]);
});

test("a hand-over of one sink does not repeat the deliveries to the others", () => {
  const { core, answer } = deliver(ALL_SINKS);
  const share = { isDefault: true, sinks: ["boss", "ops"] };
  expect(texts(core.step({ kind: "activate", cursors: CURSORS, share }, 1))).toEqual([
    "unfollow ops/ada@x",
    "unfollow ops/bob@x",
    "unfollow boss",
  ]);
  expect(texts(answer({ kind: "delivered" }))).toEqual(["commitCursor hook"]);
});

test.each<[DeliveryOutcome, number]>([
  [{ kind: "failed", reason: "no answer" }, 10_000],
  [{ kind: "failed", reason: "452 mailbox full", isAnswer: true }, 0],
  [{ kind: "failed", reason: "429", retryAfterMs: 60_000 }, 0],
  [{ kind: "failed", reason: "500", isOfEvent: true }, 0],
  [{ kind: "misconfigured", reason: "535 wrong password" }, 0],
])("only an attempt without an answer asks for a hand-over: %o", (outcome, unreachedMs) => {
  const { core, answer } = deliver({ isDefault: false, sinks: ["ops"] });
  answer(outcome);
  expect(core.reach(10_000)).toMatchObject([{ sink: "ops", isReached: false, unreachedMs }]);
});
