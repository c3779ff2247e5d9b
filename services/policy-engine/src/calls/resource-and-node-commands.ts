/** OperateService: routine resource and node operations, with the same CIB changes as the CLI. */
import { type Caller, refusalOf } from "@quorate/access";
import {
  type CibOperation,
  type MoveSpec,
  clearOperation,
  enableOperation,
  findResource,
  hasTransientAttribute,
  moveOperations,
  metaOperation,
  nodeOperation,
  setPropertyOperation,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { rpcHandler } from "@quorate/runtime";
import { moveSubject } from "@quorate/scheduler";
import {
  type ClearMovesRequestProto,
  type EnableResourceRequestProto,
  type MoveResourceRequestProto,
  type MoveResourceResponseProto,
  type OperateServiceServer,
  OperateServiceService,
  type SetMaintenanceRequestProto,
  type StandbyNodeRequestProto,
  cibVersionToProto,
} from "@quorate/wire";
import { createCibChanger } from "./cib-changer.ts";
import { type DefinitionParts, definitionCalls } from "./resource-definition-calls.ts";

const HOUR_MS = 3_600_000;
/** Dates in a CIB have four-digit years. */
const END_MS_MAX = Date.UTC(9999, 0);
const LOCAL: Caller = { kind: "local" };
const SET_ATTRIBUTE = "/quorate.policy.v1.PolicyService/SetAttribute";

type Version = ReturnType<typeof cibVersionToProto>;

export function createOperateService(parts: DefinitionParts): {
  readonly definition: typeof OperateServiceService;
  readonly implementation: OperateServiceServer;
} {
  const { engine, requests, callerOf = () => LOCAL, clock, log } = parts;
  const { replica } = engine;
  const changeCib = createCibChanger(parts);

  /**
   * Returns the CIB after this replica has applied all acknowledged writes, because each change is
   * computed from the current CIB.
   */
  async function latest(): Promise<typeof replica.cib> {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    return replica.cib;
  }

  async function change(
    operations: readonly CibOperation[],
    who: { readonly by: string; readonly caller: Caller },
  ): Promise<{ version: Version }> {
    for (const operation of operations) await changeCib(operation, who);
    return { version: cibVersionToProto(replica.cib.version) };
  }

  async function moveResource(
    { resource, node, lifetimeMs, by }: MoveResourceRequestProto,
    call: object,
  ): Promise<MoveResourceResponseProto> {
    const cib = await latest();
    if (findResource(cib.root, resource) === null) throw noResource(resource);
    const nowMs = clock.wallMs();
    const subject = moveSubject(cib, nowMs, resource);
    const [now, ...others] = subject.nodes;
    const place = node ?? now;
    if (place === undefined || (!node && others.length > 0)) {
      const where = now === undefined ? "nowhere" : `on ${subject.nodes.join(", ")}`;
      throw new QuorateError("QUORATE_USAGE", `${resource} runs ${where}: specify the target node`);
    }
    if (!replica.nodes.has(place)) throw noNode(place);
    const endMs = lifetimeMs === 0 ? null : nowMs + (lifetimeMs ?? HOUR_MS);
    if (endMs !== null && endMs >= END_MS_MAX) {
      throw new QuorateError(
        "QUORATE_USAGE",
        "the lifetime is too long; use 0 to keep the move until ClearMoves is called",
      );
    }
    const kind = node ? "prefer" : "ban";
    const wish: MoveSpec = { resource, node: place, kind, role: subject.role, endMs };
    const who = { by, caller: callerOf(call) };
    return { ...(await change(moveOperations(cib.root, wish, nowMs), who)), endMs };
  }

  async function clearMoves(
    { resource, by }: ClearMovesRequestProto,
    call: object,
  ): Promise<{ version: Version }> {
    const { root } = await latest();
    if (findResource(root, resource) === null) throw noResource(resource);
    const operation = clearOperation(root, resource);
    return change(operation === null ? [] : [operation], { by, caller: callerOf(call) });
  }

  async function enableResource(
    { resource, enabled, by }: EnableResourceRequestProto,
    call: object,
  ): Promise<{ version: Version }> {
    const operation = enableOperation((await latest()).root, { resource, enabled });
    if (operation === null) throw noResource(resource);
    return change([operation], { by, caller: callerOf(call) });
  }

  function standbyNode(
    { node, standby, by }: StandbyNodeRequestProto,
    call: object,
  ): Promise<{ version: Version }> {
    return setNodeMode({ node, name: "standby", value: standby ? "on" : "off", by }, call);
  }

  async function setMaintenance(
    { node, resource, maintenance, by }: SetMaintenanceRequestProto,
    call: object,
  ): Promise<{ version: Version }> {
    const value = String(maintenance);
    if (node === "" || resource === "" || (node && resource))
      throw new QuorateError(
        "QUORATE_USAGE",
        "name a node, a resource, or neither for the whole cluster",
      );
    if (node) return setNodeMode({ node, name: "maintenance", value, by }, call);
    const { root } = await latest();
    const operation = resource
      ? metaOperation(root, { resource, name: "maintenance", value })
      : setPropertyOperation(root, { name: "maintenance-mode", value });
    if (operation === null) throw noResource(resource ?? "");
    return change([operation], { by, caller: callerOf(call) });
  }

  async function setNodeMode(
    { node, name, value, by }: Readonly<Record<"node" | "name" | "value" | "by", string>>,
    call: object,
  ): Promise<{ version: Version }> {
    const [cib, caller] = [await latest(), callerOf(call)];
    const operation = nodeOperation(cib.root, { node, name, value });
    if (operation === null) throw noNode(node);
    // A transient attribute would override the permanent one, so it is removed
    const isHidden = hasTransientAttribute(cib.root, node, name);
    const subject = { node, name };
    const refused = isHidden ? refusalOf({ path: SET_ATTRIBUTE, subject }, caller, cib) : null;
    if (refused !== null) throw new QuorateError("QUORATE_FORBIDDEN", refused);
    const changed = await change([operation], { by, caller });
    if (!isHidden) return changed;
    const atMs = clock.wallMs();
    const setting = { kind: "attribute", atMs, node, name, value: null } as const;
    await requests.submit((requestId) => ({ ...setting, requestId }));
    return change([], { by, caller });
  }

  const implementation: OperateServiceServer = {
    moveResource: rpcHandler(moveResource, log),
    clearMoves: rpcHandler(clearMoves, log),
    enableResource: rpcHandler(enableResource, log),
    standbyNode: rpcHandler(standbyNode, log),
    setMaintenance: rpcHandler(setMaintenance, log),
    ...definitionCalls(parts),
  };
  return { definition: OperateServiceService, implementation };
}

function noResource(resource: string): QuorateError {
  return new QuorateError("QUORATE_NOT_FOUND", `the CIB has no resource ${resource}`);
}

function noNode(node: string): QuorateError {
  return new QuorateError("QUORATE_NOT_FOUND", `the CIB has no node ${node}`);
}
