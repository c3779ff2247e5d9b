/** A node as its services, its clients and the checkers see it. */
import type { BootId, ClusterEvent, Log, NodeName, SessionId, Time } from "@quorate/core";
import type { Position } from "@quorate/notifier";
import type { Answer, Engine, PolicyLoop, RequestCommand } from "@quorate/policy-engine";
import type { Agents } from "./daemons/agents.ts";
import type { Process } from "./daemons/process.ts";
import type { NodeDisk } from "./world/disk.ts";
import type { MachineClock } from "./world/machine-clock.ts";

export interface Machine {
  readonly name: NodeName;
  /** The id of the current boot, or of the last one if the machine is off. */
  readonly bootId: BootId;
  readonly powered: boolean;
  /** True if the node has been unfenced since it booted. */
  readonly isUnfenced: boolean;
  readonly disk: NodeDisk;
  readonly clock: MachineClock;
  readonly agents: Agents;
  /** The services' log, which is included in the notes of a failing seed. */
  readonly log: Log;
  /** The `nodes` list in its configuration file, read at the next start. */
  readonly listed: readonly NodeName[];
  /** True if its services are started. */
  readonly up: boolean;
  /** True if its services are impaired by a daemon fault, a hang or a disk fault. */
  readonly isImpaired: boolean;
  /** True if it sends no heartbeats because the machine is paused or membership hangs. */
  readonly isHeld: boolean;
  /** True if one of its daemons is down or hangs while others run. */
  readonly hasDaemonFault: boolean;
  /** Identifies the membership process. Null while it is down. */
  readonly session: SessionId | null;
  /** Null while the policy-engine is down. */
  readonly engineSession: SessionId | null;
  readonly engine: Engine | null;
  /** The policy-engine, or null while it does not answer calls. */
  readonly reachableEngine: EngineCalls | null;
  /** The resources that are really running. */
  readonly active: ReadonlySet<string>;
  /** The time since the executor last knew of connected quorum, or 0 while it has quorum. */
  readonly quorumLostForMs: number;
  /** Returns the key of the agent run in progress on this resource, or null. */
  runningOn(resource: string): string | null;
  time(): Time;
  powerOff(): void;
  reboot(): void;
}

/** The policy-engine as other services of the machine call it. */
export interface EngineCalls {
  readonly process: Process;
  readonly engine: Engine | null;
  readonly loop: PolicyLoop | null;
  /** `onAnswer` is never called if this process exits before the outcome is known. */
  request(
    requestId: string,
    command: RequestCommand,
    onAnswer: (outcome: Answer["outcome"]) => void,
  ): void;
  /** Streams all events after `from`, including future ones. Returns a cancel function. */
  follow(from: Position, onEvents: (events: readonly ClusterEvent[]) => void): () => void;
}
