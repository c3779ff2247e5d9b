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
  moveResource(
    request: MoveRequest,
  ): Promise<{ version: CibVersion; endMs: number | null; warnings: readonly string[] }>;
  /** Removes the location constraints that `moveResource` created for the resource. */
  clearMoves(request: { resource: ResourceId; by: string }): Promise<{ version: CibVersion }>;
  /** Enables a resource, or stops it until it is enabled again. */
  enableResource(request: EnableRequest): Promise<{ version: CibVersion }>;
  /** Turns standby on or off. A standby node runs no resources, but keeps its vote. */
  standbyNode(request: StandbyRequest): Promise<{ version: CibVersion }>;
  /** Turns maintenance on or off: for a node, for a resource, or with neither for the cluster. */
  setMaintenance(
    request: MaintenanceRequest,
  ): Promise<{ version: CibVersion; warnings: readonly string[] }>;
  /** Creates a primitive, with the operations that its agent recommends. */
  createResource(request: CreateResourceRequest): Promise<ResourceChanged>;
  /** Sets parameters and meta-attributes. An empty value removes one. */
  updateResource(request: UpdateResourceRequest): Promise<ResourceChanged>;
}

type Settings = Readonly<Record<string, string>>;

export interface MaintenanceRequest {
  readonly node?: NodeName;
  readonly resource?: ResourceId;
  readonly maintenance: boolean;
  readonly by: string;
}

export interface UpdateResourceRequest {
  readonly resource: ResourceId;
  readonly parameters?: Settings;
  readonly meta?: Settings;
  readonly by: string;
}

export interface CreateResourceRequest extends UpdateResourceRequest {
  /** A full name, such as `ocf:heartbeat:IPaddr2`. */
  readonly agent: string;
  readonly operations?: readonly { readonly name: string; readonly options?: Settings }[];
  /** The group to append the primitive to. It is created if needed. */
  readonly group?: ResourceId;
}

export interface ResourceChanged {
  readonly version: CibVersion;
  /** For example a parameter that the agent does not know. */
  readonly warnings: readonly string[];
}

export interface MoveRequest {
  readonly resource: ResourceId;
  readonly node?: NodeName;
  readonly lifetimeMs?: number | null;
  /** Accepts that a running service is left without a node. Otherwise that is QUORATE_UNSAFE. */
  readonly force?: boolean;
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
  /** Accepts that a running service is left without a node. Otherwise that is QUORATE_UNSAFE. */
  readonly force?: boolean;
  readonly by: string;
}

export function operateCalls(client: OperateServiceClient, limits: CallLimits): OperateCalls {
  return {
    async moveResource({ resource, node = null, lifetimeMs, ...rest }) {
      const lifetime = lifetimeMs === undefined ? null : (lifetimeMs ?? 0);
      const request = { resource, node, lifetimeMs: lifetime, ...rest };
      const { version, endMs, warnings } = await unaryCall(
        client,
        "moveResource",
        request,
        limits.change,
      );
      return { version: cibVersionFromProto(version), endMs: endMs ?? null, warnings };
    },
    async clearMoves(request) {
      const { version } = await unaryCall(client, "clearMoves", request, limits.change);
      return { version: cibVersionFromProto(version) };
    },
    async enableResource(request) {
      const { version } = await unaryCall(client, "enableResource", request, limits.change);
      return { version: cibVersionFromProto(version) };
    },
    async setMaintenance(request) {
      const { version, warnings } = await unaryCall(
        client,
        "setMaintenance",
        request,
        limits.change,
      );
      return { version: cibVersionFromProto(version), warnings };
    },
    async createResource({ parameters, meta, operations = [], ...rest }) {
      const request = {
        ...rest,
        parameters: mapOf(parameters),
        meta: mapOf(meta),
        operations: operations.map(({ name, options }) => ({ name, options: mapOf(options) })),
      };
      const { version, warnings } = await unaryCall(
        client,
        "createResource",
        request,
        limits.change,
      );
      return { version: cibVersionFromProto(version), warnings };
    },
    async updateResource({ parameters, meta, ...rest }) {
      const request = { ...rest, parameters: mapOf(parameters), meta: mapOf(meta) };
      const { version, warnings } = await unaryCall(
        client,
        "updateResource",
        request,
        limits.change,
      );
      return { version: cibVersionFromProto(version), warnings };
    },
    async standbyNode(request) {
      const { version } = await unaryCall(client, "standbyNode", request, limits.change);
      return { version: cibVersionFromProto(version) };
    },
  };
}

function mapOf(settings: Settings = {}): Map<string, string> {
  return new Map(Object.entries(settings));
}
