/** PreflightService: `quorate preflight`. */
import { type Obstacle, type Readiness, distinctObstacles } from "@quorate/policy-engine";
import { type PreflightRow, compareRows, failsReadiness } from "@quorate/health";
import { type Logger, rpcHandler } from "@quorate/runtime";
import {
  type PreflightServiceServer,
  PreflightServiceService,
  type FindDevicesRequestProto,
  bootSubjectFromProto,
  deviceReportToProto,
  preflightReportToProto,
} from "@quorate/wire";
import type { CheckReadiness } from "../analysis/check-readiness.ts";
import type { Preflight } from "../node/preflight.ts";
import { type PlanParts, planDiskAcceptanceCall } from "./accept-disk-calls.ts";

export function createPreflightService(
  parts: PlanParts & {
    readonly preflight: Pick<Preflight, "check" | "checkLink" | "findDevices">;
    readonly checkReadiness: CheckReadiness;
    readonly log: Logger;
  },
): {
  readonly definition: typeof PreflightServiceService;
  readonly implementation: PreflightServiceServer;
} {
  const { preflight, checkReadiness, log } = parts;
  async function check({
    link,
  }: {
    readonly link?: string | null | undefined;
  }): Promise<ReturnType<typeof preflightReportToProto>> {
    if (typeof link === "string") return preflightReportToProto(await preflight.checkLink(link));
    const report = await preflight.check();
    // The nodes have just checked themselves
    const rows = withObstacles(report.rows, await checkReadiness({ thorough: false }));
    return preflightReportToProto({ ...report, rows });
  }
  return {
    definition: PreflightServiceService,
    implementation: {
      preflight: rpcHandler(check, log),
      findDevices: rpcHandler(async ({ names, resources }: FindDevicesRequestProto) => {
        const question = { devices: names, resources: resources.map(bootSubjectFromProto) };
        return { reports: (await preflight.findDevices(question)).map(deviceReportToProto) };
      }, log),
      planDiskAcceptance: rpcHandler(planDiskAcceptanceCall(parts), log),
    },
  };
}

/** Adds the obstacles to a failover that no check of a machine can find. */
export function withObstacles(
  rows: readonly PreflightRow[],
  readiness: Pick<Readiness, "nodes" | "setupFindings">,
): readonly PreflightRow[] {
  const added = [
    ...distinctObstacles(readiness).flatMap((obstacle) => rowOf(obstacle) ?? []),
    ...(readiness.setupFindings ?? [])
      .filter(failsReadiness)
      .map(
        ({ summary: text, remedy }) =>
          ({ check: "failover", node: null, level: "error", text, remedy }) as const,
      ),
  ];
  const isRefuted = ({ check, level, remedy }: PreflightRow): boolean =>
    level === "ok" && remedy === null && added.some((row) => row.check === check);
  return [...rows.filter((row) => !isRefuted(row)), ...added].toSorted(compareRows);
}

function rowOf({ kind, source, cause: text, remedy }: Obstacle): PreflightRow | null {
  const error = { node: null, level: "error", text, remedy } as const;
  if (kind === "down" || kind === "replication") return { ...error, check: "failover" };
  if (source === "drill") return { ...error, check: "starts" };
  if (source === "wiring" || source === "ledger") return { ...error, check: "fencing" };
  if (kind !== "placement" || source !== "configuration") return null;
  // A resource may be pinned to one node on purpose, so this is only a note
  const note = `after the loss of a node, ${text}`;
  return { ...error, check: "failover", level: "ok", text: note, remedy: "see: quorate readiness" };
}
