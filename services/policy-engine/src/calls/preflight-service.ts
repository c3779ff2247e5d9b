/** PreflightService: `quorate preflight`. */
import { type Logger, rpcHandler } from "@quorate/runtime";
import {
  type PreflightServiceServer,
  PreflightServiceService,
  preflightReportToProto,
} from "@quorate/wire";
import type { Preflight } from "../node/preflight.ts";

export function createPreflightService(parts: {
  readonly preflight: Pick<Preflight, "check">;
  readonly log: Logger;
}): {
  readonly definition: typeof PreflightServiceService;
  readonly implementation: PreflightServiceServer;
} {
  const { preflight, log } = parts;
  const check = async (): Promise<ReturnType<typeof preflightReportToProto>> =>
    preflightReportToProto(await preflight.check());
  return {
    definition: PreflightServiceService,
    implementation: { preflight: rpcHandler(check, log) },
  };
}
