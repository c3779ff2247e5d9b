/**
 * Lives that were sentenced by a fencing and are never admitted again (decision D5). A life is a
 * node and its boot id: nodes in containers of one machine have the same one, and only one was
 * sentenced.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { Replica } from "./replica.ts";

interface NodeBoot {
  readonly node: NodeName;
  readonly bootId: BootId;
}

/** As it is stored. */
export function fenceIntentKey({ node, bootId }: NodeBoot): string {
  return `${bootId} ${node}`;
}

export function hasFenceIntent(
  { fencedBootIds }: Pick<Replica, "fencedBootIds">,
  boot: NodeBoot,
): boolean {
  return fencedBootIds.has(fenceIntentKey(boot));
}
