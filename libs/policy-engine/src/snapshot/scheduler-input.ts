/**
 * Builds the scheduler's input from the replicated state. Every caller starts from this document,
 * and adds only its own knowledge, such as running operations. A node without quorum and a
 * prediction therefore get the same input as the DC. Only the DC applies all graph passes.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type Replica, asLost, changeNodeState, lastKnownCib } from "@quorate/replica";
import { withoutFailedLeaving, withoutLeaveRequest } from "../node-state/leave-request.ts";
import { withoutPrivateAttributes } from "../node-state/private-attributes.ts";
import { withTimeZoneInForce } from "./rule-times.ts";
import type { DeletionState } from "./deleted-holders.ts";
import { withPossibleCopies } from "./possible-copies.ts";
import { withRechecks } from "./with-rechecks.ts";
import { withStoppedNodes } from "../node-state/stopped-nodes.ts";
import { withDeleted } from "./with-deleted.ts";
import { withFormerOrders } from "./with-former-orders.ts";

type InputState = Pick<
  Replica,
  "cib" | "nodes" | "featureLevel" | "localMarks" | "ledger" | "notes"
>;

export function schedulerInput(replica: InputState & DeletionState): Cib {
  return withFormerOrders(withDeleted(editableInput(replica), replica), replica);
}

/** Returns the input without deleted resources, for a client who reads it or tries changes on it. */
export function editableInput(replica: InputState): Cib {
  const known = withoutFailedLeaving(withoutPrivateAttributes(lastKnownCib(replica)), replica);
  const judged = withPossibleCopies(withRechecks(known, replica.notes.rechecks), replica);
  return withTimeZoneInForce(withStoppedNodes(judged, replica), replica.featureLevel);
}

/** Returns the scheduler's input as it would be after the node's loss was committed. */
export function assumingLost(input: Cib, node: NodeName, reason: string): Cib {
  return changeNodeState(input, node, (state) => withoutLeaveRequest(asLost(state, reason)));
}
