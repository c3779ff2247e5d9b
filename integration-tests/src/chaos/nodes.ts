/** The nodes of a chaos run, and their processes. */
import type { NodeLayout } from "../testbed/cluster-addresses-and-paths.ts";
import type { ProgramName } from "../testbed/machine.ts";

export const NODES = ["node1", "node2", "node3", "node4", "node5"] as const;

export const PROGRAMS: Readonly<Record<NodeLayout, readonly ProgramName[]>> = {
  node: ["nats-server", "node"],
  services: [
    "nats-server",
    "membership",
    "policy-engine",
    "executor",
    "fencing-gateway",
    "notifier",
  ],
};
