/**
 * The mark that allows a voter in a cluster of two to continue alone. It is a private transient
 * attribute that holds the node's boot id. Source: docs/adr/0029-two-nodes.md, rule 1.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { Replica } from "./replica.ts";
import {
  changeNodeState,
  transientAttribute,
  transientAttributes,
  withTransientAttributes,
} from "./status-section.ts";

export const CAUGHT_UP_ATTRIBUTE = "#private:quorate-caught-up";

export function hasCaughtUpMark(
  { cib }: Pick<Replica, "cib">,
  { node, bootId }: { readonly node: NodeName; readonly bootId: BootId },
): boolean {
  return transientAttribute(cib, node, CAUGHT_UP_ATTRIBUTE) === bootId;
}

export function clearCaughtUpMark(replica: Replica, node: NodeName): void {
  if (transientAttribute(replica.cib, node, CAUGHT_UP_ATTRIBUTE) === null) return;
  replica.cib = changeNodeState(replica.cib, node, (state) => {
    const others = [...transientAttributes(state)].filter(([name]) => name !== CAUGHT_UP_ATTRIBUTE);
    return withTransientAttributes(state, new Map(others));
  });
}
