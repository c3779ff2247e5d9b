/**
 * Boots that have a fence intent are never admitted again (decision D5). The key includes the node
 * name, because nodes in containers on one machine share a boot id.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { Replica } from "./replica.ts";

interface NodeBoot {
  readonly node: NodeName;
  readonly bootId: BootId;
}

/** Returns the key stored in `fencedBootIds`. */
export function fenceIntentKey({ node, bootId }: NodeBoot): string {
  return `${bootId} ${node}`;
}

export function hasFenceIntent(
  { fencedBootIds }: Pick<Replica, "fencedBootIds">,
  boot: NodeBoot,
): boolean {
  return fencedBootIds.has(fenceIntentKey(boot));
}
