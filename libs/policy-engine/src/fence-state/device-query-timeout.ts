/** The timeout of the queries with which one of two nodes tests its peer's fence devices. */
import { type Cib, clusterValue } from "@quorate/cib";

/** The same limit as for the status query that verifies a fencing. */
const TIMEOUT_MS_MAX = 20_000;

/** Returns the timeout for a device that sets none of its own. */
export function deviceQueryTimeoutMs(cib: Cib): number {
  return Math.min(clusterValue(cib, "stonith-timeout"), TIMEOUT_MS_MAX);
}
