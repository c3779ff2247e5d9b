/** What a machine and its services find around them: the simulated world as they see it. */
import type { Finding, LogFields, NodeName, Prng, Time } from "@quorate/core";
import type { ExecutorReply, ExecutorReport, Operation } from "@quorate/executor";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { MembershipEffect } from "@quorate/membership";
import type {
  GatewayAnswer,
  OutgoingRequest,
  Packet,
  SnapshotLimits,
} from "@quorate/policy-engine";
import type { Audience } from "./checks/audience.ts";
import type { Checker } from "./checks/checker.ts";
import type { HeardNodes } from "./checks/heard-nodes.ts";
import type { Promises } from "./checks/promises.ts";
import type { Tolerance } from "./checks/tolerance.ts";
import type { Mutation } from "./trouble/mutation.ts";
import type { EventQueue } from "./world/event-queue.ts";
import type { NaiveGateway } from "./world/naive-gateway.ts";
import type { Network } from "./world/network.ts";
import type { FenceDevices } from "./world/power.ts";

export interface Surroundings {
  readonly queue: EventQueue;
  readonly prng: Prng;
  readonly power: FenceDevices;
  /** What fencing-gateways reach their devices by. */
  readonly gateways: NaiveGateway;
  readonly audience: Audience;

  // What every node is configured with
  /** Nodes with which the cluster was made. */
  readonly founders: readonly NodeName[];
  /** The machines in service. */
  readonly names: readonly NodeName[];
  readonly witnesses: readonly NodeName[];
  readonly cibText: string;
  readonly snapshots: SnapshotLimits;
  /** Entries after which nodes compare their replicas, as in a cluster that runs for long. */
  readonly comparedEvery: number;
  readonly watchdogs: boolean;
  /** The fence devices have monitors, and a failed start bans a resource from its node. */
  readonly monitoredDevices: boolean;
  /** The policy engines run their background tasks and send proxy heartbeats. */
  readonly backgroundTasks: boolean;
  /** The problems that nodes find on their own machines. */
  readonly ownProblems: ReadonlyMap<NodeName, readonly Finding[]>;

  // Who looks on
  readonly checker: Checker;
  readonly promises: Promises;
  readonly heard: HeardNodes;
  readonly tolerance: Tolerance;
  /** Called the moment a node becomes leader, before anything it sends then is on its way. */
  readonly onLeader: (node: NodeName) => void;
  note(text: string): void;
  /** What a service writes to its log. */
  noteLog(node: NodeName, fields: LogFields, message: string): void;
  /** A service has crashed, or an invariant does not hold: it ends the run, whoever is calling. */
  fail(error: unknown): void;

  time(): Time;
  nextNumber(): number;

  // Faults
  mutated(mutation: Mutation): boolean;
  /** An agent works somewhere. */
  readonly busy: boolean;
  /** In thousandths: what feeds a watchdog is held up between its decision and the device. */
  readonly heldUp: number;
  /** An exit code that an agent gives instead of working; null: it works. */
  agentFault(operation: Operation): number | null;
  /** A watchdog was not fed: the machine boots again. */
  resetByWatchdog(name: NodeName): void;

  // The network
  readonly network: Network;
  sendBeat(from: NodeName, effect: Extract<MembershipEffect, { kind: "sendBeat" }>): void;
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
