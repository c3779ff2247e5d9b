/** Injects the faults of a plan into the test machines, and ends them. */
import { type ChildProcess, spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Machine, ProgramName } from "../testbed/machine.ts";
import { emptyDisk, fillDisk } from "../testbed/data-disks.ts";
import type { TestCluster } from "../testbed/test-cluster.ts";
import type { Fault } from "./fault.ts";
import type { LockResources } from "./double-start-detector.ts";
import { lossesOf } from "./network.ts";
import type { Supervisor } from "./supervisor.ts";

export interface FaultInjector {
  /** Returns the faults that are in effect. */
  active(): readonly Fault[];
  begin(fault: Fault): Promise<void>;
  end(fault: Fault): Promise<void>;
}

export interface FaultInjectorOptions {
  readonly cluster: TestCluster;
  readonly programs: readonly ProgramName[];
  readonly locks: LockResources;
  readonly supervisor: Supervisor;
  /**
   * Called just before a fault is injected. At that point `active()` already includes the new
   * fault.
   */
  readonly onBegin: () => void;
}

const RETRY_MS = 50;
const TRIES_MAX = 40;

export function createFaultInjector(options: FaultInjectorOptions): FaultInjector {
  const { cluster, programs, locks, supervisor, onBegin } = options;
  const active = new Set<Fault>();
  const busy = new Map<Fault, readonly ChildProcess[]>();
  const cables = new Map<string, string>();

  const layCables = async (): Promise<void> => {
    const laid = [...cluster.machines].map(async ([node, machine]) => {
      const losses = lossesOf(node, [...active], cluster.layout.nodes);
      const text = JSON.stringify(losses);
      if (text === (cables.get(node) ?? "[]")) return;
      cables.set(node, text);
      await machine.setPacketLoss(losses);
    });
    await Promise.all(laid);
  };
  const signal = async (
    node: string,
    names: readonly ProgramName[],
    name: NodeJS.Signals,
  ): Promise<void> => {
    const machine = cluster.machine(node);
    const sent = names.map((program) =>
      whileRunning(machine, program, () => machine.signalProgram(program, name)),
    );
    await Promise.all(sent);
  };

  const begin = async (fault: Fault): Promise<void> => {
    switch (fault.kind) {
      case "kill": {
        const machine = cluster.machine(fault.node);
        supervisor.holdProgram(fault.node, fault.program);
        return whileRunning(machine, fault.program, () => machine.killProgram(fault.program));
      }
      case "hang":
        return signal(fault.node, [fault.program], "SIGSTOP");
      case "freeze":
        return signal(fault.node, programs, "SIGSTOP");
      case "partition":
      case "one-way":
      case "packet-loss":
        return layCables();
      case "power-off":
        supervisor.holdPower(fault.nodes);
        return cluster.crash(...fault.nodes);
      case "full-disk":
        return fillDisk(cluster.machine(fault.node).place);
      case "busy":
        busy.set(fault, Array.from({ length: fault.programs }, startBusyProgram));
        return;
      case "agents":
        return locks.inject(fault);
      case "power-switch":
        return cluster.pdu.setFault("all", fault.how);
    }
  };

  const end = async (fault: Fault): Promise<void> => {
    switch (fault.kind) {
      case "kill":
        return supervisor.releaseProgram(fault.node, fault.program);
      case "hang":
        return signal(fault.node, [fault.program], "SIGCONT");
      case "freeze":
        return signal(fault.node, programs, "SIGCONT");
      case "partition":
      case "one-way":
      case "packet-loss":
        return layCables();
      case "power-off":
        return supervisor.releasePower(fault.nodes);
      case "full-disk":
        return emptyDisk(cluster.machine(fault.node).place);
      case "busy":
        for (const program of busy.get(fault) ?? []) program.kill("SIGKILL");
        return;
      case "agents":
        return locks.clear(fault);
      case "power-switch":
        return cluster.pdu.setFault("all", "none");
    }
  };

  return {
    active: () => [...active],
    begin(fault) {
      active.add(fault);
      onBegin();
      return begin(fault);
    },
    end(fault) {
      active.delete(fault);
      return end(fault);
    },
  };
}

/**
 * Runs `action` on a process, and retries because a starting process has no pid yet. Gives up
 * silently if the process has exited or its machine is off, which can happen at any moment.
 */
async function whileRunning(
  machine: Machine,
  program: ProgramName,
  action: () => Promise<void> | void,
): Promise<void> {
  for (let tries = 1; machine.isRunning(program); tries += 1) {
    try {
      return await action();
    } catch (error) {
      if (tries === TRIES_MAX) throw error;
      await sleep(RETRY_MS);
    }
  }
}

/**
 * Starts a busy loop. Like a resource agent, the loop runs in its own process session, because
 * Linux divides CPU time between sessions.
 */
function startBusyProgram(): ChildProcess {
  return spawn("sh", ["-c", "while :; do :; done"], { stdio: "ignore", detached: true });
}
