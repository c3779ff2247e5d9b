/** `quorate fence NODE`: asks for it through the log, and waits for what the ledger says of it. */
import {
  type Engine,
  type Outbox,
  fenceRequest,
  fencingBudgets,
  whyNotFenced,
} from "@quorate/policy-engine";
import type { FenceOrder, FenceRecord } from "@quorate/replica";
import { type LogIndex, type NodeName, QuorateError } from "@quorate/core";
import { type Clock, type Logger, deferred } from "@quorate/runtime";
import {
  type FenceNodeRequestProto,
  type FenceNodeResponseProto,
  fenceActionFromProto,
  fenceActionToProto,
  fenceOutcomeToProto,
} from "@quorate/wire";
import type { Requests } from "./requests.ts";

export interface FenceCallParts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Requests;
  readonly outbox: Outbox;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Longest wait for the outcome, where the devices do not need more. */
const WAIT_MS = 120_000;
/** Until the fencing begins, and its outcome is in the log. */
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
      throw new QuorateError("QUORATE_UNSAFE", "only off and reboot can be asked for");
    const isDone = (): boolean =>
      unlessFenced === true && engine.replica.nodes.get(node)?.condition === "fenced";
    // It may have joined again, and a node that is cut off would never hear of that
    if (isDone()) await requests.ask((requestId) => ({ kind: "read", requestId }));
    if (isDone()) return fencedBefore(node);
    const why = whyNotFenced(engine.replica, node);
    if (why !== null) throw new QuorateError("QUORATE_UNSAFE", `nothing was switched: ${why}`);
    const order: FenceOrder = { action, by };
    const { index } = await requests.submit((requestId) =>
      fenceRequest(order, { atMs: clock.wallMs(), requestId, node }),
    );
    log.warn({ node, action, by }, "fencing asked for");
    const ended = endedAfter(parts, node, index);
    const known = ended();
    if (known === undefined && isDone()) return fencedBefore(node); // while this was on its way
    return answerOf(known ?? (await nextFencing(parts, node, ended)));
  };
}

function fencedBefore(node: NodeName): FenceNodeResponseProto {
  const detail = `${node} was fenced before, and has not joined again`;
  return { outcome: fenceOutcomeToProto("succeeded"), detail, action: undefined };
}

function answerOf(record: FenceRecord): FenceNodeResponseProto {
  const { target, action, device, detail, reason } = record;
  const outcome = record.outcome === "pending" ? "unknown" : record.outcome;
  const text =
    outcome === "succeeded"
      ? `${action} of ${target}, confirmed by ${device ?? "its device"} (${reason})`
      : detail;
  return {
    outcome: fenceOutcomeToProto(outcome),
    detail: text,
    action: fenceActionToProto(action),
  };
}

/**
 * Looks for the first fencing of `node` that ended after entry `index`, by the ledger: an event can
 * be raised by anybody, and a replica that still reads its log comes past old successes.
 */
function endedAfter(
  { engine }: Pick<FenceCallParts, "engine">,
  node: NodeName,
  index: LogIndex,
): () => FenceRecord | undefined {
  const known = engine.replica.nodes.get(node);
  // The order goes with the life that it is for: without it that one is over already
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

async function nextFencing(
  { engine, outbox }: FenceCallParts,
  node: NodeName,
  ended: () => FenceRecord | undefined,
): Promise<FenceRecord> {
  const why = whyNotFenced(engine.replica, node); // it was on its way off when this was asked
  if (why !== null) throw new QuorateError("QUORATE_UNSAFE", `nothing was switched: ${why}`);
  const [budget] = fencingBudgets(engine.replica.cib, [node]).nodes ?? [];
  const waitMs = Math.max(WAIT_MS, (budget?.maxMs ?? 0) + SLACK_MS);
  const { promise, resolve, reject } = deferred<FenceRecord>();
  const stop = outbox.follow(() => {
    const record = ended();
    if (record !== undefined) resolve(record);
  });
  const late = new QuorateError(
    "QUORATE_TIMEOUT",
    `no outcome of the fencing of ${node} within ${waitMs} ms; it goes on`,
  );
  const timer = setTimeout(() => reject(late), waitMs);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    stop();
  }
}
