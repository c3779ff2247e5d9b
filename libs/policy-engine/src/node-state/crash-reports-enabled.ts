/** Tells whether the cluster uses crash reports. Source: docs/adr/0037-crash-reports.md. */
import { clusterValue } from "@quorate/cib";
import type { Replica } from "@quorate/replica";

export function usesCrashReports(replica: Pick<Replica, "cib">): boolean {
  return clusterValue(replica.cib, "crash-reports");
}
