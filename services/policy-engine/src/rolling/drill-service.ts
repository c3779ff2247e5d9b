/** DrillService: shows the results of drills, and ends the quarantine of miswired plugs. */
import { QuorateError } from "@quorate/core";
import { drillReport, drillResults, schedulerInput } from "@quorate/policy-engine";
import { type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type ClearQuarantineRequestProto,
  type DrillServiceServer,
  DrillServiceService,
  type GetDrillsResponseProto,
} from "@quorate/wire";
import type { RollingServiceParts } from "./rolling-service.ts";

type Parts = Pick<RollingServiceParts, "engine" | "requests" | "analyst" | "clock" | "log">;

export function createDrillService({ engine, requests, analyst, clock, log }: Parts): RpcService {
  const { replica } = engine;

  async function report(): Promise<GetDrillsResponseProto> {
    return {
      nodes: drillReport(replica, await analyst.run("survey", schedulerInput(replica), null)),
    };
  }

  async function clear({ nodes, by }: ClearQuarantineRequestProto): Promise<object> {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const known = [...new Set(drillResults(replica).miswired.map(({ node }) => node))];
    const wrong = nodes.find((node) => !known.includes(node));
    if (nodes.length === 0) throw new QuorateError("QUORATE_USAGE", "name at least one node");
    if (wrong !== undefined) {
      const others = known.length === 0 ? "" : `. Quarantined: ${known.join(", ")}`;
      throw new QuorateError("QUORATE_NOT_FOUND", `no plug of ${wrong} is quarantined${others}`);
    }
    const [atMs, change] = [clock.wallMs(), { kind: "clear", nodes } as const];
    await requests.submit((requestId) => ({ kind: "drill", atMs, requestId, by, change }));
    return {};
  }

  const implementation: DrillServiceServer = {
    getDrills: rpcHandler(report, log),
    clearQuarantine: rpcHandler(clear, log),
  };
  return { definition: DrillServiceService, implementation };
}
