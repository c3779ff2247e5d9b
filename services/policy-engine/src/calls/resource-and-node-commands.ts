/** OperateService: routine resource and node operations, with the same CIB changes as the CLI. */
import type { Caller } from "@quorate/access";
import type { Cib } from "@quorate/cib";
import { rpcHandler } from "@quorate/runtime";
import {
  type ClearMovesRequestProto,
  type EnableResourceRequestProto,
  type MoveResourceRequestProto,
  type OperateServiceServer,
  OperateServiceService,
  type SetMaintenanceRequestProto,
  type StandbyNodeRequestProto,
  cibVersionToProto,
} from "@quorate/wire";
import {
  type Changes,
  clearChanges,
  enableChanges,
  maintenanceChanges,
  moveChanges,
  standbyChanges,
} from "../actions/routine-changes.ts";
import { authorizeStatusChange, statusCommand } from "../actions/status-changes.ts";
import { createCibChanger } from "./cib-changer.ts";
import { type DefinitionParts, definitionCalls } from "./resource-definition-calls.ts";

const LOCAL: Caller = { kind: "local" };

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
  async function latest(): Promise<Cib> {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    return replica.cib;
  }

  async function submit(
    { operations, status }: Changes,
    by: string,
    call: object,
  ): Promise<{ version: Version }> {
    const caller = callerOf(call);
    if (status !== undefined) authorizeStatusChange(status, caller, replica.cib);
    for (const operation of operations) await changeCib(operation, { by, caller });
    const atMs = clock.wallMs();
    if (status !== undefined)
      await requests.submit((requestId) => statusCommand(status, { atMs, requestId, by }));
    return { version: cibVersionToProto(replica.cib.version) };
  }

  const implementation: OperateServiceServer = {
    moveResource: rpcHandler(async (request: MoveResourceRequestProto, call: object) => {
      await latest();
      const changes = moveChanges(replica, request, clock.wallMs());
      return { ...(await submit(changes, request.by, call)), endMs: changes.endMs };
    }, log),
    clearMoves: rpcHandler(
      async ({ resource, by }: ClearMovesRequestProto, call: object) =>
        submit(clearChanges(await latest(), resource), by, call),
      log,
    ),
    enableResource: rpcHandler(
      async ({ resource, enabled, by }: EnableResourceRequestProto, call: object) =>
        submit(enableChanges(await latest(), resource, enabled), by, call),
      log,
    ),
    standbyNode: rpcHandler(
      async ({ node, standby, by }: StandbyNodeRequestProto, call: object) =>
        submit(standbyChanges(await latest(), node, standby), by, call),
      log,
    ),
    setMaintenance: rpcHandler(
      async ({ maintenance, by, ...subject }: SetMaintenanceRequestProto, call: object) =>
        submit(maintenanceChanges(await latest(), subject, maintenance), by, call),
      log,
    ),
    ...definitionCalls(parts),
  };
  return { definition: OperateServiceService, implementation };
}
