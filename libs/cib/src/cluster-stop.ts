/**
 * The request to stop the whole cluster. It is in the status section, so that the scheduler sees
 * it, while no backup, revert or loaded configuration can set or remove it. Source: ADR 0042.
 */
import { updateStatus } from "./operation.ts";
import type { Cib, XmlElement } from "./types.ts";
import { child, makeElement, withChild, withoutChild } from "./xml/element.ts";

/** The replicated document through which the request is made. An empty text withdraws it. */
export const CLUSTER_STOP_DOCUMENT = "cluster-stop";
const ELEMENT = "cluster_stop";

/** True from `quorate cluster stop` until the cluster is started again. */
export function isClusterStopRequested(cib: Pick<Cib, "root">): boolean {
  return requestOf(cib) !== null;
}

/** Returns the boot ids that the nodes had when the stop was requested. */
export function clusterStopBoots(cib: Pick<Cib, "root">): readonly string[] {
  return requestOf(cib)?.attributes["boots"]?.split(" ") ?? [];
}

/** Records the request with the nodes' boot ids, or removes it if `bootIds` is null. */
export function withClusterStop(cib: Cib, bootIds: readonly string[] | null): Cib {
  return updateStatus(cib, (status) =>
    bootIds === null
      ? withoutChild(status, ELEMENT, null)
      : withChild(status, makeElement(ELEMENT, { boots: bootIds.toSorted().join(" ") })),
  );
}

function requestOf({ root }: Pick<Cib, "root">): XmlElement | null {
  const status = child(root, "status");
  return status === null ? null : child(status, ELEMENT);
}
