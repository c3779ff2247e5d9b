/** The state after `quorate cluster stop`. Source: docs/adr/0042-cluster-stop.md. */
import { isClusterStopRequested } from "@quorate/cib";
import type { Replica } from "@quorate/replica";

/** True once every node has left a cluster that was asked to stop. */
export function isClusterStopped({ cib, view }: Pick<Replica, "cib" | "view">): boolean {
  return view.members.length === 0 && isClusterStopRequested(cib);
}
