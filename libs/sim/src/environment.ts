/**
 * The interface through which a simulated machine and its services use the rest of the simulation.
 */
import type { LogFields, NodeName, Prng, Time } from "@quorate/core";
import type { ExecutorReply, ExecutorReport, Operation, OperationResult } from "@quorate/executor";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { MachineFacts } from "@quorate/health";
import type { MembershipEffect } from "@quorate/membership";
import type {
  GatewayAnswer,
  OutgoingRequest,
  Packet,
  SnapshotLimits,
} from "@quorate/policy-engine";
import type { Recipients } from "./checks/event-delivery.ts";
import type { Checker } from "./checks/checker.ts";
import type { ReachableNodes } from "./checks/reachable-nodes.ts";
import type { FencingSurvivors } from "./checks/fencing-survivors.ts";
import type { Tolerance } from "./checks/pause-tolerance.ts";
import type { PeerFailovers } from "./checks/peer-failovers.ts";
import type { Mutation } from "./faults/mutation.ts";
import type { Machine } from "./machine.ts";
import type { SecretChecker } from "./checks/resource-secrets.ts";
import type { Workload } from "./workload.ts";
import type { Bus, BusClient } from "./world/bus.ts";
import type { EventQueue } from "./world/event-queue.ts";
import type { NaiveGateway } from "./world/gateway-mutations.ts";
import type { Network } from "./world/network.ts";
import type { FenceDevices } from "./world/fence-devices.ts";
import type { ReplicatedCopies } from "./world/replicated-copies.ts";
import type { DatabaseHelpers } from "./world/database-helpers.ts";
import type { RollingMachines } from "./world/rolling-machines.ts";
import type { SbdDisks } from "./world/sbd-disks.ts";
import type { Timing } from "./world/timing.ts";
import type { WatchdogModel } from "./world/watchdog-model.ts";

export interface Environment {
  readonly queue: EventQueue;
  readonly prng: Prng;
  readonly power: FenceDevices;
  readonly sbd: SbdDisks | null;
  /** The adapter through which fencing-gateways reach their devices. */
  readonly gateways: NaiveGateway;
  readonly recipients: Recipients;
  readonly copies: ReplicatedCopies;
  readonly helpers: DatabaseHelpers;
  readonly rolling: RollingMachines;
  readonly workload: Workload | null;
  readonly secrets: SecretChecker | null;

  // Configuration shared by all nodes
  /** The nodes that bootstrapped the cluster. */
  readonly initialNodes: readonly NodeName[];
  /** The names of the machines that have not been retired. */
  readonly names: readonly NodeName[];
  readonly nodes: ReadonlyMap<NodeName, Pick<Machine, "powered">>;
  readonly witnesses: readonly NodeName[];
  readonly cibText: string;
  readonly snapshots: SnapshotLimits;
  /** The nodes compare their replicas with each other once per this many log entries. */
  readonly comparedEvery: number;
  readonly timing: Timing;
  readonly watchdogs: boolean;
  readonly watchdogModel: WatchdogModel;
  /** If true, fail counts have an effect, and a failed start bans a resource from its node. */
  readonly countsFailures: boolean;
  /** If true, the policy-engines run their background tasks and send proxy heartbeats. */
  readonly backgroundTasks: boolean;
  readonly idleMode: boolean;
  readonly watches: boolean | "true-events";
  /** How all resource agents reload, if they can. */
  readonly reload: OperationResult["reload"];
  /** The cause that an agent names if this operation fails. */
  causeOf(operation: Operation): OperationResult["cause"] | null;
  /** The faults that nodes find on their own machines. */
  readonly machineFacts: ReadonlyMap<NodeName, MachineFacts>;

  // Checkers
  readonly checksInvariants: boolean;
  readonly checker: Checker;
  readonly survivors: FencingSurvivors;
  readonly heard: ReachableNodes;
  readonly tolerance: Tolerance;
  /** Null unless the cluster starts with two nodes. */
  readonly peerFailovers: PeerFailovers | null;
  /** Called when a node becomes leader, before its first messages are sent. */
  readonly onLeader: (node: NodeName) => void;
  note(text: string): void;
  /** Adds a service's log line to the trace of the simulation run. */
  noteLog(node: NodeName, fields: LogFields, message: string): void;
  /** Ends the run with this error, even if the caller catches exceptions. */
  fail(error: unknown): void;

  time(): Time;
  nextNumber(): number;

  // Faults
  mutated(mutation: Mutation): boolean;
  /** True if an agent is running on any node. */
  readonly busy: boolean;
  /** The chance, per thousand, that the watchdog daemon hangs just before it feeds the device. */
  readonly heldUp: number;
  /**
   * Returns the exit code of an injected failure for the operation, or null if the agent should run
   * normally.
   */
  agentFault(operation: Operation): number | null;
  /** True if a lasting fault keeps the operation from ending within its timeout. */
  timesOut(node: NodeName, operation: Operation): boolean;
  /** Reboots a machine whose watchdog has expired, or whose watchdog service resets it. */
  resetByWatchdog(name: NodeName): void;

  // The network
  readonly network: Network;
  readonly bus: Bus;
  sendBeat(
    from: NodeName,
    effect: Extract<MembershipEffect, { kind: "sendBeat" }>,
    client: BusClient,
  ): void;
  sendPacket(from: NodeName, to: NodeName, packet: Packet): void;
  sendReport(from: NodeName, to: NodeName, report: ExecutorReport): void;
  sendExecutorRequest(
    from: NodeName,
    request: OutgoingRequest,
    onReply: (reply: ExecutorReply) => void,
  ): void;
  sendFenceRequest(
    from: NodeName,
    asked: NodeName,
    request: FenceRequest,
    answer: GatewayAnswer,
  ): void;
}
