/** Translates the active faults into packet loss rules for each node. */
import type { TestNode } from "../testbed/cluster-addresses-and-paths.ts";
import type { PacketLoss } from "../testbed/machine.ts";
import { type Fault, isCut } from "./fault.ts";

/** Returns the rules for one node. Traffic between two nodes is dropped at the sender. */
export function lossesOf(
  node: string,
  faults: readonly Fault[],
  places: readonly TestNode[],
): PacketLoss[] {
  const unreachable = places.filter(({ name }) => isCut(faults, node, name));
  const cuts = unreachable.map(({ address }): PacketLoss => ({
    direction: "out",
    peer: address,
    percent: 100,
  }));
  const losses = faults.flatMap((fault): PacketLoss[] => {
    if (fault.kind !== "packet-loss" || fault.node !== node) return [];
    const { percent } = fault;
    return [
      { direction: "out", peer: null, percent },
      { direction: "in", peer: null, percent },
    ];
  });
  return [...cuts, ...losses];
}
