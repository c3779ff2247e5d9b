/** The options that main.ts passes to the process inside the namespaces. */
import type { NodeLayout } from "../testbed/cluster-addresses-and-paths.ts";
import type { ProgramName } from "../testbed/machine.ts";

export interface ChaosOptions {
  readonly seed: number;
  readonly minutes: number;
  readonly layout: NodeLayout;
  readonly logLevel: string;
  /** The file to write the result to as JSON, or null for none. */
  readonly json: string | null;
}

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
