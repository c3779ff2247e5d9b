/** The interface of a simulated node that its services, its clients and the checkers use. */
import type {
  BootId,
  MachineIdentity,
  ClusterEvent,
  Log,
  NodeName,
  SessionId,
  Time,
} from "@quorate/core";
import type { ExecutorReply, ExecutorRequest } from "@quorate/executor";
import type { Position } from "@quorate/notifier";
import type {
  Answer,
  BackgroundTasks,
  Engine,
  PolicyLoop,
  RequestCommand,
} from "@quorate/policy-engine";
import type { Agents } from "./daemons/agents.ts";
import type { Process } from "./daemons/process.ts";
import type { NodeDisk } from "./world/disk.ts";
import type { MachineClock } from "./world/machine-clock.ts";

export interface Machine {
  readonly name: NodeName;
  /** The id of the current boot, or of the last boot if the machine is off. */
  readonly bootId: BootId;
  readonly identity: MachineIdentity;
  readonly powered: boolean;
  /** True if the node has been unfenced since it booted. */
  readonly isUnfenced: boolean;
  /** False while the process table is full. */
  readonly canSpawn: boolean;
  readonly disk: NodeDisk;
  readonly clock: MachineClock;
  readonly agents: Agents;
  /** The services' log, which is included in the trace printed for a failing seed. */
  readonly log: Log;
  /**
   * The `nodes` list in the node's configuration file, which the services read at their next start.
   */
  readonly listed: readonly NodeName[];
  /** True if the node's services are started. */
  readonly up: boolean;
  /** True if the node's services are impaired by a daemon fault, a hang or a disk fault. */
  readonly isImpaired: boolean;
  /**
   * True if the node sends no heartbeats, because the machine is paused or the membership service
   * hangs.
   */
  readonly isHeld: boolean;
  /** True if one of the node's daemons is down or hangs while other daemons run. */
  readonly hasDaemonFault: boolean;
  /** The id of the membership process, or null while that process is down. */
  readonly session: SessionId | null;
  /** The id of the policy-engine process, or null while that process is down. */
  readonly engineSession: SessionId | null;
  readonly engine: Engine | null;
  /** The policy-engine, or null while it does not answer calls. */
  readonly reachableEngine: EngineCalls | null;
  /** The resources that are really running. */
  readonly active: ReadonlySet<string>;
  /**
   * The time since the executor last knew that the node was connected to a quorum, or 0 while the
   * node is connected to a quorum.
   */
  readonly quorumLostForMs: number;
  /** Returns the key of the agent run in progress on this resource, or null. */
  runningOn(resource: string): string | null;
  onExecutorRequest(request: ExecutorRequest, reply: (reply: ExecutorReply) => void): void;
  time(): Time;
  powerOn(): void;
  powerOff(): void;
  reboot(): void;
}

/** The interface through which the machine's other services call the policy-engine. */
export interface EngineCalls {
  readonly process: Process;
  readonly engine: Engine | null;
  readonly loop: PolicyLoop | null;
  readonly tasks: BackgroundTasks | null;
  /**
   * Submits a client's request. `onAnswer` is never called if the policy-engine exits before the
   * outcome is known.
   */
  request(
    requestId: string,
    command: RequestCommand,
    onAnswer: (outcome: Answer["outcome"]) => void,
  ): void;
  /** Streams all events after `from`, including future ones. Returns a cancel function. */
  follow(from: Position, onEvents: (events: readonly ClusterEvent[]) => void): () => void;
}
