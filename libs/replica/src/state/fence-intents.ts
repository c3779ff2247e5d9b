/**
 * A boot that has a fence intent is never admitted to the view again (decision "Recovery"). Such
 * boots are recorded by boot id and node name, because nodes in containers on one machine share a
 * boot id.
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
