/** Finds the nodes that still run although their fencing was confirmed. */
import type { NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";

/** True until the node has been fenced again, or has rebooted. */
export function hasSurvivedFencing({ fences, nodes }: Replica, node: NodeName): boolean {
  const record = nodes.get(node);
  if (record?.condition !== "lost" && record?.condition !== "fencing") return false;
  return fences.some(
    ({ contradicted, target, bootId }) =>
      contradicted === true && target === node && bootId === record.bootId,
  );
}
