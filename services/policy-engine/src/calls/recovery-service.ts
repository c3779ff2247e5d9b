/** RecoveryService: makes a new cluster of this node's store. Offered on its unix socket only. */
import { randomUUID } from "node:crypto";
import type { Engine } from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import { type Bus, type Clock, type Logger, rpcHandler } from "@quorate/runtime";
import {
  type PlanRecoveryResponseProto,
  type RecoverRequestProto,
  type RecoverResponseProto,
  type RecoveryServiceServer,
  RecoveryServiceService,
} from "@quorate/wire";
import type { Requests } from "./requests.ts";

export interface RecoveryParts {
  readonly engine: Pick<Engine, "recoveryPlan">;
  readonly requests: Pick<Requests, "ask">;
  readonly bus: Pick<Bus, "connected">;
  readonly clock: Pick<Clock, "nowMs">;
  readonly log: Logger;
}

export function createRecoveryService(parts: RecoveryParts): {
  readonly definition: typeof RecoveryServiceService;
  readonly implementation: RecoveryServiceServer;
} {
  const { engine, requests, bus, clock, log } = parts;
  /** The engine does not know the bus: without it nobody's policy-engine could be heard. */
  const deaf = (): string | null =>
    bus.connected()
      ? null
      : "no nats-server answers here, so nobody can be heard: start that of this node first";

  function plan(): PlanRecoveryResponseProto {
    const { cutOff, refused, ...known } = engine.recoveryPlan(clock.nowMs());
    return { ...known, refused: deaf() ?? refused, cutOff: [...cutOff] };
  }

  async function recover({ cluster, by }: RecoverRequestProto): Promise<RecoverResponseProto> {
    const why = deaf();
    if (why !== null) throw new QuorateError("QUORATE_UNSAFE", why);
    log.warn({ by }, "a new cluster is asked for, of the store of this node");
    const clusterUuid = randomUUID();
    await requests.ask((requestId) => ({ kind: "recover", requestId, cluster, clusterUuid, by }));
    return {};
  }

  const implementation: RecoveryServiceServer = {
    planRecovery: rpcHandler(plan, log),
    recover: rpcHandler(recover, log),
  };
  return { definition: RecoveryServiceService, implementation };
}
