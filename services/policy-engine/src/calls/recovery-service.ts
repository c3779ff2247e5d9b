/**
 * RecoveryService: creates a new cluster from this node's store. Served on the local unix socket
 * only.
 */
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
import type { Requests } from "./submit-to-log.ts";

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
  /**
   * Refuse recovery while the bus is disconnected, because the engine would wrongly see all other
   * policy-engines as unreachable.
   */
  const busRefusal = (): string | null =>
    bus.connected()
      ? null
      : "cannot check for other nodes, because no nats-server answers. " +
        "Run `systemctl start quorate-nats-server` first";

  function plan(): PlanRecoveryResponseProto {
    const { cutOff, refused, ...known } = engine.recoveryPlan(clock.nowMs());
    return { ...known, refused: busRefusal() ?? refused, cutOff: [...cutOff] };
  }

  async function recover({ cluster, by }: RecoverRequestProto): Promise<RecoverResponseProto> {
    const why = busRefusal();
    if (why !== null) throw new QuorateError("QUORATE_UNSAFE", why);
    log.warn({ by }, "recovery requested: creating a new cluster from this node's store");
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
