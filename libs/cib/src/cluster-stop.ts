/**
 * The request to stop the whole cluster. It is in the status section, so that the scheduler sees
 * it, while no backup, revert or loaded configuration can set or remove it. Source: ADR 0042.
 */
import { updateStatus } from "./operation.ts";
import type { Cib } from "./types.ts";
import { child, makeElement, withChild, withoutChild } from "./xml/element.ts";

/** The replicated document through which the request is made. An empty text withdraws it. */
export const CLUSTER_STOP_DOCUMENT = "cluster-stop";
const ELEMENT = "cluster_stop";

/** True from `quorate cluster stop` until the cluster is started again. */
export function isClusterStopRequested({ root }: Pick<Cib, "root">): boolean {
  const status = child(root, "status");
  return status !== null && child(status, ELEMENT) !== null;
}

export function withClusterStop(cib: Cib, isRequested: boolean): Cib {
  return updateStatus(cib, (status) =>
    isRequested ? withChild(status, makeElement(ELEMENT)) : withoutChild(status, ELEMENT, null),
  );
}
