/** Everyday work on resources and nodes. Each call resolves when the wish is in the CIB. */
import type { NodeName, ResourceId } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import { type CibVersion, type OperateServiceClient, cibVersionFromProto } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

/** `by` names who asks, for the log and the events. */
export interface OperateCalls {
  /**
   * Lets a resource go to `node`, or away from where it runs. It is kept there for `lifetimeMs`
   * (default: an hour; null: until `clearMoves`); `endMs`: until when.
   */
  moveResource(request: MoveRequest): Promise<{ version: CibVersion; endMs: number | null }>;
  /** Takes away what moves of the resource have left. */
  clearMoves(request: { resource: ResourceId; by: string }): Promise<{ version: CibVersion }>;
  /** Lets a resource run, or stops it until it is enabled again. */
  enableResource(request: EnableRequest): Promise<{ version: CibVersion }>;
  /** Moves all resources away from a node, which keeps its vote, or lets it run some again. */
  standbyNode(request: StandbyRequest): Promise<{ version: CibVersion }>;
}

export interface MoveRequest {
  readonly resource: ResourceId;
  readonly node?: NodeName;
  readonly lifetimeMs?: number | null;
  readonly by: string;
}

export interface EnableRequest {
  readonly resource: ResourceId;
  readonly enabled: boolean;
  readonly by: string;
}

export interface StandbyRequest {
  readonly node: NodeName;
  readonly standby: boolean;
  readonly by: string;
}

export function operateCalls(client: OperateServiceClient, limits: CallLimits): OperateCalls {
  return {
    async moveResource({ resource, node = null, lifetimeMs, by }) {
      const lifetime = lifetimeMs === undefined ? null : (lifetimeMs ?? 0);
      const request = { resource, node, lifetimeMs: lifetime, by };
      const { version, endMs } = await unaryCall(client, "moveResource", request, limits.change);
      return { version: cibVersionFromProto(version), endMs: endMs ?? null };
    },
    async clearMoves(request) {
      const { version } = await unaryCall(client, "clearMoves", request, limits.change);
      return { version: cibVersionFromProto(version) };
    },
    async enableResource(request) {
      const { version } = await unaryCall(client, "enableResource", request, limits.change);
      return { version: cibVersionFromProto(version) };
    },
    async standbyNode(request) {
      const { version } = await unaryCall(client, "standbyNode", request, limits.change);
      return { version: cibVersionFromProto(version) };
    },
  };
}
