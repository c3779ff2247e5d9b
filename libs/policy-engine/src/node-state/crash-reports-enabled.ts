/** Tells whether the cluster uses crash reports. Source: docs/adr/0037-crash-reports.md. */
import { clusterValue } from "@quorate/cib";
import { CRASH_REPORTS_LEVEL } from "@quorate/core";
import type { Replica } from "@quorate/replica";

export function usesCrashReports(replica: Pick<Replica, "cib" | "featureLevel">): boolean {
  return replica.featureLevel >= CRASH_REPORTS_LEVEL && clusterValue(replica.cib, "crash-reports");
}
