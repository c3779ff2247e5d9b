/**
 * Collects the scheduler's warnings about a valid CIB, such as resources that cannot start or
 * ignored settings. Pure.
 */
import { type Cib, child, children } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { FENCING_DISABLED_WARNING, schedule, asFreshCluster } from "@quorate/scheduler";

/** Runs the scheduler with rules evaluated at `nowMs`. The warnings carry no document position. */
export function schedulerWarnings(cib: Cib, nowMs: number): Issue[] {
  const { warnings } = schedule(withSomeState(cib, nowMs), nowMs, "acted");
  return warnings
    .filter((message) => message !== FENCING_DISABLED_WARNING) // disabling fencing is deliberate
    .map((message) => ({ severity: "warning", path: "", place: null, message }));
}

/**
 * Marks all nodes as online if the CIB has no node status. Otherwise the scheduler would treat the
 * nodes as lost.
 */
function withSomeState(cib: Cib, nowMs: number): Cib {
  const status = child(cib.root, "status");
  const isRun = status !== null && children(status, "node_state").length > 0;
  return isRun ? cib : asFreshCluster(cib, nowMs);
}
