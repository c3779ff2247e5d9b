/** Nodes that were fenced by cutting their storage or network, and so may still be running. */
import type { NodeName } from "@quorate/core";
import { allFenceDevices, provesBootEnded } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";

/**
 * True if the node's current boot was fenced by isolation. A stored fencing from before feature
 * level 6 does not record that, so its devices are looked up instead.
 */
export function isIsolated({ cib, nodes, fences }: Replica, node: NodeName): boolean {
  const record = nodes.get(node);
  if (record?.condition !== "fenced") return false;
  if (record.isIsolated === true) return true;
  const last = fences.findLast(
    (fence) =>
      fence.target === node && fence.bootId === record.bootId && fence.outcome === "succeeded",
  );
  if (last === undefined || last.contradicted === true || last.device === null) return false;
  // The log has recorded this isolation, so a confirmation by hand has ended it since
  if (last.isIsolated === true) return false;
  const devices = allFenceDevices(cib.root);
  const isolates = (id: string): boolean =>
    devices.some((device) => device.id === id && !provesBootEnded(device));
  return last.device.split(",").every(isolates);
}
