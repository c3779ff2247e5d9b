/** InspectService: answers questions about the cluster, and changes nothing. */
import { type Caller, refusalOf } from "@quorate/access";
import { QuorateError } from "@quorate/core";
import { type CheckedCopies, type Engine, databaseStatuses } from "@quorate/policy-engine";
import { type Clock, type RpcService, rpcHandler, rpcStreamHandler } from "@quorate/runtime";
import {
  type ClusterStatus,
  type InspectServiceServer,
  InspectServiceService,
  PreflightServiceService,
  type ResourceLogRequestProto,
  dcWorkToProto,
  readinessToProto,
} from "@quorate/wire";
import { type CheckReadiness, createObserverLimit } from "../analysis/check-readiness.ts";
import type { NodeQueries } from "../bus/node-queries.ts";
import { statusFor } from "../status/redact-status-secrets.ts";
import { agentCalls } from "./agent-calls.ts";
import { copyStatuses } from "./copy-statuses.ts";
import { askDcWork } from "./dc-work.ts";
import { resourceLog } from "./resource-log.ts";
import { createStatusWatch } from "./watch-status.ts";
import { type WhatIfParts, whatIfCalls } from "./what-if-calls.ts";

export interface InspectServiceParts extends WhatIfParts {
  readonly engine: Engine;
  readonly clock: Pick<Clock, "wallMs">;
  readonly queries: Pick<NodeQueries, "ask">;
  readonly checkReadiness: CheckReadiness;
  readonly checkCopies: () => Promise<CheckedCopies>;
  readonly status: () => Promise<ClusterStatus>;
}

const WATCH = { path: InspectServiceService.watchStatus.path, subject: {} };
const PREFLIGHT = { path: PreflightServiceService.preflight.path, subject: {} };
const LOCAL: Caller = { kind: "local" };

export function createInspectService(parts: InspectServiceParts): RpcService {
  const { engine, queries, checkReadiness, status, callerOf = () => LOCAL, log } = parts;
  const { replica } = engine;
  const watchStatus = createStatusWatch(engine, status);

  const isObserversTurn = createObserverLimit(() => performance.now());
  const mayCheckAnew = (call: object): boolean =>
    refusalOf(PREFLIGHT, callerOf(call), replica.cib) === null || isObserversTurn();

  /** A stream may outlive the caller's role, so the right is checked for every message. */
  function watched(current: ClusterStatus, call: object): ClusterStatus {
    const refused = refusalOf(WATCH, callerOf(call), replica.cib);
    if (refused !== null) throw new QuorateError("QUORATE_FORBIDDEN", refused);
    return statusFor(current, replica.cib, callerOf(call));
  }

  const implementation: InspectServiceServer = {
    ...whatIfCalls(parts),
    ...agentCalls(parts),
    watchStatus: rpcStreamHandler(
      (_, stream, call) => watchStatus(stream, (current) => watched(current, call)),
      { log },
    ),
    readiness: rpcHandler(
      async ({ quick, lose }: { quick: boolean; lose: readonly string[] }, call: object) =>
        readinessToProto(await checkReadiness({ thorough: !quick && mayCheckAnew(call), lose })),
      log,
    ),
    dcWork: rpcHandler(async () => dcWorkToProto(await askDcWork(parts)), log),
    replication: rpcHandler(async () => ({ copies: await copyStatuses(parts) }), log),
    databases: rpcHandler(async () => {
      const checked = await parts.checkCopies();
      return { databases: databaseStatuses(replica, checked, parts.clock.wallMs()) };
    }, log),
    resourceLog: rpcHandler(
      (request: ResourceLogRequestProto) => resourceLog({ replica, queries }, request),
      log,
    ),
  };
  return { definition: InspectServiceService, implementation };
}
