/**
 * Handles `quorate fence NODE`: submits the request to the log, and waits for the result to appear
 * in the replicated fencing history.
 */
import {
  type Engine,
  type EventSubscriptions,
  fenceRequest,
  fencingBudgets,
  isInterruptedFencing,
  stoppedFenceRequest,
  whyNotFenced,
} from "@quorate/policy-engine";
import type { FenceOrder, FenceRecord, Replica } from "@quorate/replica";
import { type LogIndex, type NodeName, QuorateError } from "@quorate/core";
import type { Clock, Logger } from "@quorate/runtime";
import {
  type FenceNodeRequestProto,
  type FenceNodeResponseProto,
  fenceActionFromProto,
  fenceActionToProto,
  fenceOutcomeToProto,
} from "@quorate/wire";
import { Timer } from "@quorate/runtime/timer";
import type { Requests } from "./submit-to-log.ts";

export interface FenceCallParts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Requests;
  readonly subscriptions: EventSubscriptions;
  readonly clock: Clock;
  readonly log: Logger;
}

/** How long to wait for the outcome, unless the fence devices have longer timeouts. */
const WAIT_MS = 120_000;
/** Extra time for the fencing to start and for its outcome to be committed. */
const SLACK_MS = 10_000;

export function fenceCall(
  parts: FenceCallParts,
): (request: FenceNodeRequestProto) => Promise<FenceNodeResponseProto> {
  const { engine, requests, clock, log } = parts;
  return async ({ node, action: asked, by, unlessFenced }) => {
    if (!engine.replica.nodes.has(node))
      throw new QuorateError("QUORATE_NOT_FOUND", `no node ${node}`);
    const action = fenceActionFromProto(asked);
    if (action !== "off" && action !== "reboot")
      throw new QuorateError("QUORATE_UNSAFE", "the fence action must be off or reboot");
    const isDone = (): boolean =>
      unlessFenced === true && engine.replica.nodes.get(node)?.condition === "fenced";
    // Catch up with the leader first, because a partitioned replica would not know that the node
    // has rejoined
    if (isDone()) await requests.ask((requestId) => ({ kind: "read", requestId }));
    if (isDone()) return fencedBefore(node);
    const why = whyNotFenced(engine.replica, node);
    if (why !== null) throw new QuorateError("QUORATE_UNSAFE", `fencing was not started: ${why}`);
    const order: FenceOrder = { action, by };
    const { index } = await requests.submit((requestId) =>
      fenceRequest(order, { atMs: clock.wallMs(), requestId, node }),
    );
    const about = { atMs: clock.wallMs(), requestId: "", node };
    const ofStopped = stoppedFenceRequest(engine.replica, order, about);
    if (ofStopped !== null) await requests.submit((requestId) => ({ ...ofStopped, requestId }));
    log.warn({ node, action, by }, "fencing requested");
    const ended = endedAfter(parts, node, index);
    const known = ended();
    // The node was fenced while this request was in flight
    if (known === undefined && isDone()) return fencedBefore(node);
    const first = known ?? (await nextFencing(parts, node, ended));
    if (!isInterruptedFencing(first)) return answerOf(first);
    // This is the usual course if the target is the DC, which cannot record its own end
    const repeated = await awaitRecord(parts, waitMsFor(engine.replica, node), () =>
      resultAfter(engine.replica, first),
    );
    return answerOf(repeated ?? first);
  };
}

function fencedBefore(node: NodeName): FenceNodeResponseProto {
  const detail = `${node} is already fenced and has not rejoined`;
  return { outcome: fenceOutcomeToProto("succeeded"), detail, action: undefined };
}

function answerOf(record: FenceRecord): FenceNodeResponseProto {
  const { action, detail } = record;
  const outcome = record.outcome === "pending" ? "unknown" : record.outcome;
  const text = outcome === "succeeded" ? successText(record) : detail;
  return {
    outcome: fenceOutcomeToProto(outcome),
    detail: text,
    action: fenceActionToProto(action),
  };
}

function successText({ target, action, device, reason, isIsolated }: FenceRecord): string {
  const confirmed = `confirmed by ${device ?? "its device"} (${reason})`;
  return isIsolated === true
    ? `isolation of ${target}, ${confirmed}. It may still be running: reboot it to let it rejoin`
    : `${action} of ${target}, ${confirmed}`;
}

/**
 * Returns a function that finds the first fencing of `node` that ended after log entry `index`. The
 * function reads the replicated fencing history instead of events, because any client can raise an
 * event, and a replica that is catching up replays old success events.
 */
function endedAfter(
  { engine }: Pick<FenceCallParts, "engine">,
  node: NodeName,
  index: LogIndex,
): () => FenceRecord | undefined {
  const known = engine.replica.nodes.get(node);
  // A pending fence request (`order`) applies to one boot of the node, so wait for a fencing of
  // that boot. If no request is pending any more, that boot has already ended, and any fencing of
  // the node counts.
  const life = known?.order === undefined ? null : known.bootId;
  return () =>
    engine.replica.fences.find(
      ({ target, action, bootId, endedIndex = 0 }) =>
        target === node &&
        action !== "on" &&
        endedIndex > index &&
        (life === null || bootId === life),
    );
}

/**
 * Returns a later DC's result for the same boot, or undefined while one is to be expected. If none
 * will come, the outcome stays unknown: a reboot does not show that a device has fenced the node.
 */
function resultAfter(replica: Replica, interrupted: FenceRecord): FenceRecord | undefined {
  const { target, bootId, detail, endedIndex: since = 0 } = interrupted;
  const attempts = replica.fences.filter(
    (one) => one.target === target && one.bootId === bootId && one.action !== "on",
  );
  const result = attempts.find(
    (one) => (one.endedIndex ?? 0) > since && !isInterruptedFencing(one),
  );
  if (result !== undefined || attempts.some(({ outcome }) => outcome === "pending")) return result;
  const node = replica.nodes.get(target);
  const hasRejoined = node !== undefined && node.bootId !== bootId;
  const why = hasRejoined
    ? `${target} has since rebooted and rejoined`
    : whyNotFenced(replica, target);
  return why === null ? undefined : { ...interrupted, detail: `${detail}; ${why}` };
}

async function nextFencing(
  parts: FenceCallParts,
  node: NodeName,
  ended: () => FenceRecord | undefined,
): Promise<FenceRecord> {
  const { replica } = parts.engine;
  const why = whyNotFenced(replica, node); // the node may have gone down in the meantime
  if (why !== null) throw new QuorateError("QUORATE_UNSAFE", `fencing was not started: ${why}`);
  const waitMs = waitMsFor(replica, node);
  const record = await awaitRecord(parts, waitMs, ended);
  if (record !== undefined) return record;
  throw new QuorateError(
    "QUORATE_TIMEOUT",
    `the fencing of ${node} is still in progress after ${waitMs} ms. See \`quorate fence history\``,
  );
}

function waitMsFor({ cib }: Replica, node: NodeName): number {
  const [budget] = fencingBudgets(cib, [node]).nodes ?? [];
  return Math.max(WAIT_MS, (budget?.maxMs ?? 0) + SLACK_MS);
}

/** Calls `find` now, after each event, and for the last time after `waitMs`. */
async function awaitRecord(
  { subscriptions }: FenceCallParts,
  waitMs: number,
  find: () => FenceRecord | undefined,
): Promise<FenceRecord | undefined> {
  const { promise, resolve } = Promise.withResolvers<FenceRecord | undefined>();
  const stop = subscriptions.follow(() => {
    const record = find();
    if (record !== undefined) resolve(record);
  });
  const timer = new Timer(() => resolve(find()), waitMs);
  try {
    return find() ?? (await promise);
  } finally {
    timer.cancel();
    stop();
  }
}
