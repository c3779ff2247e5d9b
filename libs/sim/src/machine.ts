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
  /** Of its present life, or of the last one. */
  readonly bootId: BootId;
  readonly powered: boolean;
  /** The fence device has let it in, in this life of the machine. */
  readonly isLetIn: boolean;
  readonly disk: NodeDisk;
  readonly clock: MachineClock;
  readonly agents: Agents;
  /** What its services write there is in the notes of a failing seed. */
  readonly log: Log;
  /** `nodes` in its configuration, as the next start finds it. */
  readonly listed: readonly NodeName[];
  /** Its services run. */
  readonly up: boolean;
  /** Its services run, and cannot do what they should. */
  readonly isHampered: boolean;
  /** The machine is paused, or its services stand still: it sends no heartbeats. */
  readonly isHeld: boolean;
  /** One of its daemons is down or hangs, while others run. */
  readonly hasDaemonFault: boolean;
  /** Identifies the membership process. Null while it is down. */
  readonly session: SessionId | null;
  /** Null while the policy-engine is down. */
  readonly engineSession: SessionId | null;
  readonly engine: Engine | null;
  /** Null while it does not answer calls. */
  readonly reachableEngine: EngineCalls | null;
  /** Resources that run: the truth, whatever anybody believes. */
  readonly active: ReadonlySet<string>;
  /** Time since this node last had connected quorum, as its executor was told; 0 while it has. */
  readonly quorumLostForMs: number;
  /** The run that works on this resource now; null when there is none. */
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
  /** `onAnswer` is not called when this process ends before it knows. */
  request(
    requestId: string,
    command: RequestCommand,
    onAnswer: (outcome: Answer["outcome"]) => void,
  ): void;
  /**
   * Events after the given place, and all that are committed from now on; returns the end of it.
   */
  follow(from: Position, onEvents: (events: readonly ClusterEvent[]) => void): () => void;
}
