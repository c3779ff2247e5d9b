/**
 * The fence devices that reported a node as off while its current boot kept running. Such a device
 * must be controlling some other machine (decision "Recovery").
 */
import type { BootId, NodeName } from "@quorate/core";
import { type Replica, transientAttribute } from "@quorate/replica";
import { privateName } from "../node-state/private-attributes.ts";

/**
 * The attribute in which one of two nodes records such devices for its peer. Its fencing happened
 * without quorum, and is therefore not in the ledger.
 */
export const DISPROVED_ATTRIBUTE: string = privateName("quorate-disproved-devices");

export function disprovedDevicesText(bootId: BootId, devices: readonly string[]): string {
  return [bootId, ...devices].join(" ");
}

export function disprovedDevices(replica: Replica, target: NodeName): ReadonlySet<string> {
  const bootId = replica.nodes.get(target)?.bootId ?? null;
  const wrong = replica.fences.filter(
    (fence) => fence.target === target && fence.bootId === bootId && fence.contradicted === true,
  );
  const [notedBootId, ...noted] =
    transientAttribute(replica.cib, target, DISPROVED_ATTRIBUTE)?.split(" ") ?? [];
  return new Set([
    ...wrong.flatMap(({ device }) => device?.split(",") ?? []),
    ...(notedBootId === bootId ? noted : []),
  ]);
}
