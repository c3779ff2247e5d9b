/** OperateService: a call for each routine change, which becomes the intents of its command. */
import { QuorateError } from "@quorate/core";
import { type ChangeHost, type Performed, UnknownName, performChange } from "@quorate/operations";
import { rpcHandler } from "@quorate/runtime";
import {
  type ClearMovesRequestProto,
  type CreateResourceRequestProto,
  type CreateResourceResponseProto,
  type EnableResourceRequestProto,
  type MoveResourceRequestProto,
  type OperateServiceServer,
  OperateServiceService,
  type SetMaintenanceRequestProto,
  type StandbyNodeRequestProto,
  type UpdateResourceRequestProto,
  cibVersionToProto,
} from "@quorate/wire";
import { type ActionFields, requestOf } from "../actions/action-intents.ts";
import { type HostParts, nodeHost } from "../actions/node-host.ts";

/** All fields that a response of this service may have. */
type Response = CreateResourceResponseProto & { readonly endMs: number | null };

export function createOperateService(parts: HostParts): {
  readonly definition: typeof OperateServiceService;
  readonly implementation: OperateServiceServer;
} {
  const { engine, clock, log } = parts;

  async function perform(action: ActionFields, by: string, call: object): Promise<Performed> {
    const { intents, refuses, refusesOutages = false } = requestOf(action, clock.wallMs());
    const host = nodeHost(parts, call, by);
    if (refuses !== "unchecked")
      return performChange({ intents, refuses: "rejected", dryRun: false }, host);
    // A routine change needs no right to read, so the planner must not suggest similar names
    try {
      const unfiltered: ChangeHost = {
        ...host,
        read: () => host.latest(),
        // These calls have always accepted a tag of any size
        factsOf: (cib) => ({ ...host.factsOf(cib), visitsMax: Infinity }),
      };
      return await performChange({ intents, refuses, refusesOutages, dryRun: false }, unfiltered);
    } catch (error) {
      if (!(error instanceof UnknownName)) throw error;
      throw new QuorateError(error.code, error.withoutHint);
    }
  }

  const handler = <Request extends Omit<ActionFields, "kind"> & { readonly by: string }>(
    kindOf: (request: Request) => string,
  ): ReturnType<typeof rpcHandler<Request, Response>> =>
    rpcHandler(async (request: Request, call: object) => {
      const done = await perform({ ...request, kind: kindOf(request) }, request.by, call);
      return {
        version: cibVersionToProto(engine.replica.cib.version),
        warnings: done.issues.map(({ message }) => message),
        endMs: done.moves[0]?.endMs ?? null,
      };
    }, log);

  const implementation: OperateServiceServer = {
    moveResource: handler<MoveResourceRequestProto>(() => "move"),
    clearMoves: handler<ClearMovesRequestProto>(() => "clear"),
    enableResource: handler<EnableResourceRequestProto>(({ enabled }) =>
      enabled ? "enable" : "disable",
    ),
    standbyNode: handler<StandbyNodeRequestProto>(({ standby }) =>
      standby ? "standby" : "online",
    ),
    setMaintenance: handler<SetMaintenanceRequestProto>(({ maintenance }) =>
      maintenance ? "maintenance-on" : "maintenance-off",
    ),
    createResource: handler<CreateResourceRequestProto>(() => "create"),
    updateResource: handler<UpdateResourceRequestProto>(() => "update"),
  };
  return { definition: OperateServiceService, implementation };
}
