/** `quorate notify test`: raises an event for one recipient, and waits for the delivery result. */
import type { Engine, EventSubscriptions } from "@quorate/policy-engine";
import { ownAlarm } from "@quorate/replica";
import type { ClusterEvent, NodeName } from "@quorate/core";
import type { Clock } from "@quorate/runtime";
import type { TestRecipientRequestProto, TestRecipientResponseProto } from "@quorate/wire";
import type { Requests } from "./submit-to-log.ts";

export interface NotifyTestParts {
  readonly config: { readonly node: NodeName };
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit">;
  readonly subscriptions: Pick<EventSubscriptions, "follow">;
  readonly clock: Pick<Clock, "wallMs">;
}

const WAIT_MS = 60_000;

/**
 * Creates the handler for test notifications. The caller must check that the recipient exists.
 */
export function notifyTest(
  parts: NotifyTestParts,
): (request: TestRecipientRequestProto) => Promise<TestRecipientResponseProto> {
  const { config, engine, requests, clock } = parts;
  return async ({ recipient, by }) => {
    const message = `This is a test of the alerts for ${recipient}, requested by ${by}`;
    const about = { severity: "info", node: config.node, resource: null, message } as const;
    const test = { ...about, ...ownAlarm("notifier.test", { recipient, by }) };
    const atMs = clock.wallMs();
    const outcome = await requests.submit((requestId) => ({
      kind: "alarm",
      atMs,
      requestId,
      ...test,
    }));
    return answerOf(await outcomeOf(parts, `${outcome.index}.0`), engine);
  };
}

/** Waits for the notifier's result for the given event. Returns null on timeout. */
async function outcomeOf(
  { engine, subscriptions }: NotifyTestParts,
  place: string,
): Promise<ClusterEvent | null> {
  const find = (): ClusterEvent | undefined =>
    engine.replica.outbox.findLast(
      ({ type, data }) => type === "notifier.test-ended" && data["event"]?.split("-")[0] === place,
    );
  const { promise, resolve } = Promise.withResolvers<ClusterEvent | null>();
  const poll = (): void => {
    const found = find();
    if (found !== undefined) resolve(found);
  };
  const stop = subscriptions.follow(poll);
  const timer = setTimeout(() => resolve(null), WAIT_MS);
  poll();
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    stop();
  }
}

function answerOf(
  ended: ClusterEvent | null,
  { replica }: NotifyTestParts["engine"],
): TestRecipientResponseProto {
  if (ended === null) {
    const where = replica.view.dc === null ? "" : ` on ${replica.view.dc}`;
    const reason = `the notifier${where} reported no result within ${WAIT_MS / 1_000} s`;
    return { delivered: false, elapsedMs: undefined, reason };
  }
  const { outcome, elapsedMs, reason = "" } = ended.data;
  return { delivered: outcome === "delivered", elapsedMs: Number(elapsedMs), reason };
}
