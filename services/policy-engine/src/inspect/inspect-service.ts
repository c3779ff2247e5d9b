/** InspectService: answers questions about the cluster, and changes nothing. */
import type { Engine } from "@quorate/policy-engine";
import { type Logger, type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type InspectServiceServer,
  InspectServiceService,
  type ResourceLogRequestProto,
} from "@quorate/wire";
import type { NodeQueries } from "../bus/node-queries.ts";
import { resourceLog } from "./resource-log.ts";

export interface InspectServiceParts {
  readonly engine: Pick<Engine, "replica">;
  readonly queries: Pick<NodeQueries, "ask">;
  readonly log: Logger;
}

export function createInspectService(parts: InspectServiceParts): RpcService {
  const { engine, queries, log } = parts;
  const { replica } = engine;
  const implementation: InspectServiceServer = {
    resourceLog: rpcHandler(
      (request: ResourceLogRequestProto) => resourceLog({ replica, queries }, request),
      log,
    ),
  };
  return { definition: InspectServiceService, implementation };
}
