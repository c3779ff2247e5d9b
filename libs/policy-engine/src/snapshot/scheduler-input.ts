/**
 * Builds the planner's input from the replicated state: a CIB with facts (facts.ts). Every caller
 * starts from this document, and adds only its own knowledge, such as running operations.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type Replica,
  asLost,
  changeNodeState,
  lastKnownCib,
  serversOfDeadDisks,
} from "@quorate/replica";
import { withoutFailedLeaving, withoutLeaveRequest } from "../node-state/leave-request.ts";
import { withoutPrivateAttributes } from "../node-state/private-attributes.ts";
import { listedCopies } from "./copy-facts.ts";
import { failureFacts } from "./failure-facts.ts";
import { NO_LEDGER_FACTS, withFacts, withNodeOutOfReach } from "./facts.ts";
import { type DcView, type LedgerState, ledgerFacts, roleFacts } from "./ledger-facts.ts";
import { withStoppedNodes } from "../node-state/stopped-nodes.ts";
import { witnessesIn } from "../node-state/witnesses.ts";
import { withDeleted } from "./with-deleted.ts";
import { withFormerOrders } from "./with-former-orders.ts";

type InputState = LedgerState & Pick<Replica, "localMarks" | "documents">;

export function schedulerInput(replica: InputState, dc: DcView | null = null): Cib {
  return withFormerOrders(withDeleted(editableInput(replica, dc), replica), replica);
}

/** A node without quorum has no current ledger, and acts only on its own resources. */
export function inputWithoutQuorum(replica: InputState): Cib {
  const notes = { ...replica.notes, inconclusive: new Map(), crashed: new Map() };
  return withFacts(schedulerInput({ ...replica, notes }), NO_LEDGER_FACTS);
}

/**
 * Returns the input without deleted resources, for a client who reads it or tries changes on it.
 */
export function editableInput(replica: InputState, dc: DcView | null = null): Cib {
  const known = withoutFailedLeaving(withoutPrivateAttributes(lastKnownCib(replica)), replica);
  const { featureLevel, nodes, ledger } = replica;
  const notes = { ...replica.notes, rechecks: dc?.rechecks ?? replica.notes.rechecks };
  const copies = listedCopies(
    { cib: known, featureLevel, nodes, ledger, notes },
    dc?.disputed ?? [],
    dc?.found ?? [],
  );
  const facts = {
    featureLevel,
    copies,
    witnesses: witnessesIn(replica),
    ...ledgerFacts(replica, dc),
    ...roleFacts(replica),
    ...failureFacts(replica, dc?.skippedRetries),
    serversOfDeadDisks: serversOfDeadDisks(replica),
  };
  return withFacts(withStoppedNodes(known, replica), facts);
}

/** Returns the scheduler's input as it would be after the node's loss was committed. */
export function assumingLost(input: Cib, node: NodeName, reason: string): Cib {
  const lost = changeNodeState(input, node, (state) => withoutLeaveRequest(asLost(state, reason)));
  return withNodeOutOfReach(lost, node);
}
