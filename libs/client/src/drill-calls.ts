/** The results of drills. drill_service.proto describes each field. */
import type { NodeName } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import type { DrillServiceClient, NodeDrills } from "@quorate/wire";
import { type CallLimits, analysisLimitMs } from "./call-limits.ts";

/** To start a drill, call `startRun` with the kind `drill`. */
export interface DrillCalls {
  /** Returns what a drill would test on each node, and what the last one found. */
  getDrills(): Promise<readonly NodeDrills[]>;
  /** Allows fencing these nodes through the plugs that a drill has found miswired. */
  clearQuarantine(request: {
    readonly nodes: readonly NodeName[];
    readonly by: string;
  }): Promise<void>;
}

export function drillCalls(client: DrillServiceClient, limits: CallLimits): DrillCalls {
  return {
    getDrills: async () =>
      (await unaryCall(client, "getDrills", {}, analysisLimitMs(limits))).nodes,
    async clearQuarantine(request) {
      await unaryCall(client, "clearQuarantine", request, limits.change);
    },
  };
}
