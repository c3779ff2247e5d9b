/** Records on which machine each node's known boot runs. Source: ADR 0022. */
import type { NodeName } from "@quorate/core";
import type { Command, ProposedMember } from "./command.ts";
import type { NodeRecord } from "./replica.ts";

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
  nodes: Map<NodeName, NodeRecord>,
  { members, onOtherMachines = [] }: Extract<Command, { kind: "view" }>,
): void {
  for (const [node, { otherMachine, ...record }] of nodes) {
    if (otherMachine === undefined) {
      if (onOtherMachines.includes(node)) nodes.set(node, { ...record, otherMachine: "heard" });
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
