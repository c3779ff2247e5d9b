/** Questions about the cluster. No call changes anything, and all work without quorum. */
import type { NodeName, ResourceId } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import {
  type InspectServiceClient,
  type OperationRecord,
  operationRecordFromProto,
} from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

export interface InspectCalls {
  /** Collects a resource's recent operations from all nodes, with the agents' output. */
  resourceLog(request: ResourceLogRequest): Promise<ResourceLog>;
}

export interface ResourceLogRequest {
  /** A group or clone includes all its members. */
  readonly resource: ResourceId;
  readonly node?: NodeName;
  /** Default: all records. */
  readonly limit?: number;
  readonly failuresOnly?: boolean;
}

export interface ResourceLog {
  /** Newest first. */
  readonly records: readonly OperationRecord[];
  /** Nodes that did not answer, so their operations are missing. */
  readonly silentNodes: readonly NodeName[];
}

export function inspectCalls(client: InspectServiceClient, limits: CallLimits): InspectCalls {
  return {
    async resourceLog({ resource, node = null, limit = 0, failuresOnly = false }) {
      const request = { resource, node, limit, failuresOnly };
      const { records, silentNodes } = await unaryCall(
        client,
        "resourceLog",
        request,
        limits.change,
      );
      return { records: records.map(operationRecordFromProto), silentNodes };
    },
  };
}
