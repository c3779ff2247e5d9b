/** Injects the faults of a plan, and ends them. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Supervisor } from "../chaos/supervisor.ts";
import type { TestCluster } from "../testbed/test-cluster.ts";
import type { NotifyFault, Victim } from "./fault.ts";
import type { MailServer } from "./mail-server.ts";
import type { WebServer } from "./web-server.ts";

export interface FaultInjector {
  /** Injects a fault, and returns a function that ends it. */
  begin(fault: NotifyFault): Promise<() => Promise<void> | void>;
}

export interface FaultInjectorOptions {
  readonly cluster: TestCluster;
  readonly supervisor: Supervisor;
  readonly web: WebServer;
  readonly mail: MailServer;
}

const DC_MS_MAX = 10_000;
const POLL_MS = 50;

export function createFaultInjector({
  cluster,
  supervisor,
  web,
  mail,
}: FaultInjectorOptions): FaultInjector {
  /**
   * Returns the name of the node that a fault targets. The target `dc` is the current DC or, if
   * there is no DC, the first node that is on.
   */
  async function nodeOf(victim: Victim): Promise<string> {
    if (victim !== "dc") return victim;
    const untilMs = performance.now() + DC_MS_MAX;
    while (performance.now() < untilMs) {
      const dc = await cluster.status().then(
        (status) => status.dc,
        () => null,
      );
      if (dc !== null && cluster.machine(dc).isOn()) return dc;
      await sleep(POLL_MS);
    }
    return [...cluster.machines].find(([, machine]) => machine.isOn())?.[0] ?? "node1";
  }

  return {
    async begin(fault) {
      switch (fault.kind) {
        case "kill": {
          const { program } = fault;
          const node = await nodeOf(fault.victim);
          const machine = cluster.machine(node);
          supervisor.holdProgram(node, program);
          if (machine.isRunning(program)) await machine.killProgram(program);
          return () => supervisor.releaseProgram(node, program);
        }
        case "power-off": {
          const node = await nodeOf(fault.victim);
          supervisor.holdPower([node]);
          await cluster.crash(node);
          return () => supervisor.releasePower([node]);
        }
        case "web":
          await web.begin(fault.how);
          return () => web.end();
        case "mail":
          await mail.begin(fault.how);
          return () => mail.end();
      }
    },
  };
}
