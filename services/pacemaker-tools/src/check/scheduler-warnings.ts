/** What the scheduler finds wrong with a valid CIB: what cannot start, what is ignored. Pure. */
import { type Cib, child, children } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { FENCING_DISABLED_WARNING, schedule } from "@quorate/scheduler";
import { asFreshCluster } from "./fresh-cluster.ts";

/** `nowMs`: the time against which rules are held. The warnings have no place in the document. */
export function schedulerWarnings(cib: Cib, nowMs: number): Issue[] {
  const { warnings } = schedule(withSomeState(cib, nowMs), nowMs, "acted");
  return warnings
    .filter((message) => message !== FENCING_DISABLED_WARNING) // a choice, not a mistake
    .map((message) => ({ severity: "warning", path: "", place: null, message }));
}

/**
 * A document that no cluster has run yet is judged as if all its nodes were there, not as if all
 * were lost.
 */
function withSomeState(cib: Cib, nowMs: number): Cib {
  const status = child(cib.root, "status");
  const isRun = status !== null && children(status, "node_state").length > 0;
  return isRun ? cib : asFreshCluster(cib, nowMs);
}
