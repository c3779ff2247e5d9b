/**
 * Restarts processes that have exited, as systemd would, and powers machines back on, as an
 * administrator would. A fault can keep a process or a machine down for the fault's duration.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { ProgramName } from "../testbed/machine.ts";
import type { TestCluster } from "../testbed/test-cluster.ts";

export interface Supervisor {
  holdProgram(node: string, program: ProgramName): void;
  releaseProgram(node: string, program: ProgramName): void;
  holdPower(nodes: readonly string[]): void;
  releasePower(nodes: readonly string[]): void;
  stop(): Promise<void>;
}

export interface SupervisorOptions {
  readonly cluster: TestCluster;
  readonly programs: readonly ProgramName[];
  /** Called when a process exits without having been killed by a fault. */
  readonly onEnded: (node: string, program: ProgramName) => void;
  readonly onPowerOn: (node: string) => void;
}

const POLL_MS = 100;
/** How long a machine stays off, simulating an administrator's reaction time. */
const OFF_MS = 4_000;

export function startSupervisor(options: SupervisorOptions): Supervisor {
  const { cluster, programs, onEnded, onPowerOn } = options;
  const heldPrograms = new Set<string>();
  const heldPower = new Set<string>();
  /** The processes that a fault has killed and that have not been restarted yet. */
  const killed = new Set<string>();
  const offSinceMs = new Map<string, number>();
  const keyOf = (node: string, program: ProgramName): string => `${node} ${program}`;
  let stopped = false;

  const restart = (node: string): void => {
    for (const program of programs) {
      const key = keyOf(node, program);
      if (heldPrograms.has(key) || cluster.machine(node).isRunning(program)) continue;
      if (!killed.delete(key)) onEnded(node, program);
      cluster.machine(node).startProgram(program);
    }
  };
  const switchOn = async (node: string): Promise<void> => {
    const sinceMs = offSinceMs.get(node) ?? Date.now();
    offSinceMs.set(node, sinceMs);
    if (heldPower.has(node) || Date.now() - sinceMs < OFF_MS) return;
    try {
      await cluster.powerOn(node);
    } catch (error) {
      if (cluster.pdu.state()[cluster.outletOf(node)]) throw error;
      return; // the power switch has a temporary fault
    }
    for (const program of programs) killed.delete(keyOf(node, program));
    offSinceMs.delete(node);
    onPowerOn(node);
  };
  const watch = async (node: string): Promise<void> => {
    while (!stopped) {
      if (!cluster.machine(node).isOn()) await switchOn(node);
      else if (!offSinceMs.has(node)) restart(node);
      else offSinceMs.delete(node);
      await sleep(POLL_MS);
    }
  };
  const watches = [...cluster.machines.keys()].map(watch);

  return {
    holdProgram(node, program) {
      heldPrograms.add(keyOf(node, program));
      killed.add(keyOf(node, program));
    },
    releaseProgram: (node, program) => void heldPrograms.delete(keyOf(node, program)),
    holdPower(nodes) {
      for (const node of nodes) heldPower.add(node);
    },
    releasePower(nodes) {
      for (const node of nodes) heldPower.delete(node);
    },
    async stop() {
      stopped = true;
      await Promise.all(watches);
    },
  };
}
