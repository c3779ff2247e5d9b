/** The interface through which a site (sites/) takes part in a simulated cluster. */
import type { NodeName } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import type { Engine } from "@quorate/policy-engine";
import type { Graph } from "@quorate/transition";
import type { AgentWork } from "./daemons/agents.ts";
import type { Machine } from "./machine.ts";

export interface Workload {
  /** How much longer the cluster may take to converge, and how many more transitions. */
  readonly allowance: { readonly timeMs: number; readonly transitions: number };
  /** Returns null if the resource is not one of the workload. */
  beginAgent(node: Machine, operation: Operation): AgentWork | null;
  /** Called whenever a DC sends the operation to an executor. */
  onOrder(operation: Operation): void;
  /** Called whenever a DC asks an executor for this look. */
  onLook(node: NodeName, operation: Operation): void;
  /** Called when an operation begins that will time out without a call of its agent. */
  onHang(operation: Operation): void;
  /** Called when a restarted executor finds an operation that has no result. */
  onInterrupted(node: NodeName, operation: Operation): void;
  /** Returns the graph that the DC gets from its scheduler. */
  onScheduled(graph: Graph): Graph;
  afterEngineStep(engine: Engine): void;
  /** Called before a fence device switches a running machine off. */
  onSwitchOff(node: NodeName): void;
  /** Called when a machine loses power, for any reason. */
  onPowerLoss(node: NodeName): void;
  /** Called when a policy-engine asks its node to announce this floating address. */
  onAnnouncement?(node: NodeName, ip: string): void;
  /** Returns the first reason why the workload is not at rest, or "" if it is. */
  whyUnsettled(): string;
}
