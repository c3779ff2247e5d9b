/** Records on which machine each node's known boot runs. Source: ADR 0022. */
import type { NodeName } from "@quorate/core";
import type { Command, ProposedMember } from "./command.ts";
import type { NodeRecord, Replica } from "./replica.ts";

/** An id that was read earlier in the same boot is kept, even if it is now unreadable. */
export function recordMachine(
  nodes: Map<NodeName, NodeRecord>,
  { node, bootId, machine }: ProposedMember,
): void {
  const record = nodes.get(node);
  if (machine === undefined || record?.bootId !== bootId) return;
  nodes.set(node, { ...record, machine: { ...record.machine, ...machine } });
}

/** The note lasts until a boot of the node is in the view again. */
export function recordOtherMachines(
  { nodes, roster, ledger }: Replica,
  { members, onOtherMachines = [] }: Extract<Command, { kind: "view" }>,
): void {
  const voters = Object.values(roster?.members ?? {}).filter(({ votes }) => votes).length;
  for (const [node, { otherMachine, ...record }] of nodes) {
    if (otherMachine === undefined) {
      if (!onOtherMachines.includes(node)) continue;
      nodes.set(node, { ...record, otherMachine: "heard" });
      // One of two may have continued alone, and started anything without this log's knowledge
      if ((roster === null ? nodes.size : voters) <= 2) ledger.covered.delete(node);
    } else if (record.condition === "member" && members.some((one) => one.node === node))
      nodes.set(node, record);
  }
}

/** Lets the next boot of these nodes count as a reboot, on whichever machine it runs. */
export function forgetMachines(
  nodes: Map<NodeName, NodeRecord>,
  names: readonly NodeName[] = [...nodes.keys()],
): void {
  for (const [node, { machine: _forgotten, otherMachine: _heard, ...record }] of nodes)
    if (names.includes(node)) nodes.set(node, record);
}
