/**
 * Routine operations on resources and nodes. Each call resolves when its CIB change is committed.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import { type CibVersion, type OperateServiceClient, cibVersionFromProto } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

/** In each request, `by` names the requester in the log and in events. */
export interface OperateCalls {
  /**
   * Moves a resource to `node`, or away from its current node, by adding a location constraint. The
   * constraint expires after `lifetimeMs` (default: an hour); if `lifetimeMs` is null, it remains
   * until `clearMoves` is called. The returned `endMs` is the expiry time.
   */
  moveResource(request: MoveRequest): Promise<{ version: CibVersion; endMs: number | null }>;
  /** Removes the location constraints that `moveResource` created for the resource. */
  clearMoves(request: { resource: ResourceId; by: string }): Promise<{ version: CibVersion }>;
  /** Enables a resource, or stops it until it is enabled again. */
  enableResource(request: EnableRequest): Promise<{ version: CibVersion }>;
  /** Turns standby on or off. A standby node runs no resources, but keeps its vote. */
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
