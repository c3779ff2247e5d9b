/** PolicyService: status queries and admin commands. Reads use the local replica. */
import { randomUUID } from "node:crypto";
import type { Caller } from "@quorate/access";
import { isMasked, isTypedOverMask } from "@quorate/cib";
import { type Engine, type EventSubscriptions, explain } from "@quorate/policy-engine";
import { QuorateError, SECRET_MASK } from "@quorate/core";
import { type Clock, type Logger, type QuorateConfig, rpcHandler } from "@quorate/runtime";
import {
  type ChangeNodeRequestProto,
  type CleanupRequestProto,
  type ConfirmFenceRequestProto,
  type ConfirmStoppedRequestProto,
  type FenceHistoryRequestProto,
  type PolicyServiceServer,
  type SetAttributeRequestProto,
  type WhyRequestProto,
  clusterStatusToProto,
  fenceRecordToProto,
  memberChangeFromProto,
} from "@quorate/wire";
import { acceptDiskCall } from "./accept-disk-calls.ts";
import { alarmCall } from "./raise-custom-event.ts";
import { decisionCalls } from "./decision-calls.ts";
import type { DecisionStore } from "../store/decision-store.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { fenceCall } from "./fence-call.ts";
import { type FenceTestParts, fenceTestCall } from "./fence-test-call.ts";
import { finishUpgradeCall } from "./finish-upgrade-call.ts";
import type { Requests } from "./submit-to-log.ts";
import { statusFor } from "../status/redact-status-secrets.ts";
import type { StatusReader } from "../status/status-reader.ts";
import { fenceRecord } from "../status/status-view.ts";

export interface PolicyServiceOptions {
  readonly config: QuorateConfig;
  readonly engine: Engine;
  readonly requests: Requests;
  readonly subscriptions: EventSubscriptions;
  readonly decisions: DecisionStore;
  readonly status: StatusReader;
  readonly agentSecrets: AgentSecrets;
  readonly askGateway: FenceTestParts["askGateway"];
  /** Identifies the caller. If absent, every caller is an administrator. */
  readonly callerOf?: (call: object) => Caller;
  readonly clock: Clock;
  readonly log: Logger;
}

export function createPolicyService(options: PolicyServiceOptions): PolicyServiceServer {
  const { config, engine, requests, subscriptions, decisions, status, askGateway, clock, log } =
    options;

  function why({ resource, node }: WhyRequestProto): { lines: string[]; json: string | undefined } {
    const explained = explain(engine.replica, {
      resource,
      node: node ?? null,
      nowMs: clock.wallMs(),
      twoNodes: engine.twoNodes,
    });
    if (!explained.ok) throw new QuorateError("QUORATE_NOT_FOUND", explained.error);
    return { lines: [...explained.value.lines], json: JSON.stringify(explained.value.facts) };
  }

  const callerOf = (call: object): Caller => options.callerOf?.(call) ?? { kind: "local" };

  return {
    status: rpcHandler(async ({ brief }, call: object) => {
      // A later CIB may no longer mark an attribute of this status as secret
      const { cib } = engine.replica;
      const shown =
        brief === true ? status.brief() : statusFor(await status(), cib, callerOf(call));
      return { status: clusterStatusToProto(shown) };
    }, log),
    why: rpcHandler(why, log),
    fenceNode: rpcHandler(fenceCall({ engine, requests, subscriptions, clock, log }), log),
    confirmFence: rpcHandler(async ({ node, by }: ConfirmFenceRequestProto) => {
      await requests.submit((requestId) => ({
        kind: "fenceConfirmed",
        atMs: clock.wallMs(),
        requestId,
        target: node,
        by,
      }));
      return {};
    }, log),
    rehearseFencing: rpcHandler(
      fenceTestCall({ engine, askGateway, newId: randomUUID, requests, clock, log }),
      log,
    ),
    fenceHistory: rpcHandler(({ node }: FenceHistoryRequestProto) => {
      const records = engine.replica.fences
        .filter(({ target }) => (node ?? null) === null || target === node)
        .toReversed();
      return { records: records.map((record) => fenceRecordToProto(fenceRecord(record))) };
    }, log),
    cleanup: rpcHandler(async ({ resource, node, by }: CleanupRequestProto) => {
      await requests.submit((requestId) => ({
        kind: "cleanup",
        atMs: clock.wallMs(),
        requestId,
        resource,
        node: node ?? null,
        by,
      }));
      return {};
    }, log),
    confirmStopped: rpcHandler(async ({ resource, node, by }: ConfirmStoppedRequestProto) => {
      if (resource === "" || node === "")
        throw new QuorateError("QUORATE_USAGE", "a confirmation needs a resource and a node");
      await requests.submit((requestId) => ({
        kind: "cleanup",
        atMs: clock.wallMs(),
        requestId,
        resource,
        node,
        by,
        deletesHistory: true,
        confirmsStop: true,
      }));
      return {};
    }, log),
    acceptDisk: rpcHandler(acceptDiskCall({ engine, requests, clock }), log),
    setAttribute: rpcHandler(async (request: SetAttributeRequestProto) => {
      const { node, name, value, expectedScore = null } = request;
      if (isMasked(value ?? "") || isTypedOverMask(value ?? "")) {
        const message = `${name} contains the mask ${SECRET_MASK} instead of a secret. Give the real value`;
        throw new QuorateError("QUORATE_USAGE", message);
      }
      await requests.submit((requestId) => ({
        kind: "attribute",
        atMs: clock.wallMs(),
        requestId,
        node,
        name,
        value: value ?? null,
        ...(expectedScore === null ? {} : { expectedScore }),
      }));
      return {};
    }, log),
    changeNode: rpcHandler(async ({ change, node, by }: ChangeNodeRequestProto) => {
      await requests.submit((requestId) => ({
        kind: "members",
        atMs: clock.wallMs(),
        requestId,
        change: memberChangeFromProto(change),
        node,
        by,
      }));
      return {};
    }, log),
    finishUpgrade: rpcHandler(
      finishUpgradeCall({ engine, requests, clock, data: config.paths.data }),
      log,
    ),
    raiseAlarm: rpcHandler(alarmCall({ cluster: config.cluster, requests, clock }), log),
    ...decisionCalls({
      callerOf,
      agentSecrets: options.agentSecrets,
      engine,
      decisions,
      node: config.node,
      log,
    }),
  };
}
