/**
 * Lists the resources that the status shows as active only because that is their last known state.
 */
import { type Cib, attribute } from "@quorate/cib";
import { type Replica, historyOf, isActive, isUnverified, nodeState } from "@quorate/replica";
import type { PendingOperation } from "../resource-state/pending-operations.ts";

export function dueProbes(cib: Cib, { view }: Pick<Replica, "view">): readonly PendingOperation[] {
  return view.members.flatMap(({ node }) => {
    const state = nodeState(cib, node);
    return (state === null ? [] : historyOf(state))
      .filter((history) => isUnverified(history) && isActive(history))
      .map((history) => ({ node, resource: attribute(history, "id") ?? "", task: "monitor" }));
  });
}
