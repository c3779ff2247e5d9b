/** Records what a disturbance does to a cluster: power commands, processes and events. */
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterEvent } from "@quorate/core";
import { expect } from "vitest";
import type { EventFilter } from "../../testbed/event-log.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

/** Options for `expect.poll`, generous enough that only a stuck cluster fails. */
export const EVENTUALLY = { timeout: 90_000, interval: 100 } as const;
/**
 * How long to keep watching after a disturbance, in case the cluster fences or restarts something
 * late.
 */
const AFTERMATH_MS = 3_000;
const SETTLE_MS = 2 * 60_000;
const UNITS = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
  "nats-server",
];
/** The resource agent is named nginx too, and a standby runs it to check its readiness. */
const LIST_PROCESSES = `for unit in ${UNITS.join(" ")}; do
  echo "$unit $(systemctl show --value --property MainPID quorate-$unit)"
done
echo "nginx $(pgrep --oldest --full '^nginx: master')"`;
/** Events that must not result from a disturbance that the cluster is meant to ride out. */
const HARM =
  /^(node\.lost|fencing\.(started|succeeded|failed)|resource\.(started|stopped|failed)|group\.)/;

export interface Trial {
  /** Events since the trial began, in order. */
  events(filter?: EventFilter): readonly ClusterEvent[];
  /** Resolves with the first event of the trial that matches the filter. */
  waitFor(filter: EventFilter): Promise<ClusterEvent>;
  /** The nodes for which the power switch received an `off` command, in order. */
  switchedOff(): readonly string[];
  /** Waits until the cluster is healthy, accepts a change, and has delivered all its events. */
  recover(): Promise<void>;
  /** The daemons and web servers whose process id has changed, as "node1 nginx". */
  changedProcesses(): Promise<readonly string[]>;
  /**
   * Waits for the cluster to recover. Then lists every fencing, node loss, resource start, stop or
   * failure, and restarted process since the trial began.
   */
  harm(): Promise<readonly string[]>;
}

export async function beginTrial(cluster: ObservedCluster): Promise<Trial> {
  await flushEvents(cluster);
  const after = cluster.events.mark();
  const commandCount = cluster.power.commands.length;
  const processes = await listProcesses(cluster);
  const servers = [...processes].filter(([name, id]) => name.endsWith("nginx") && id !== "");
  expect(servers, "running web servers").toHaveLength(1);
  const trial: Trial = {
    events: (filter = {}) => cluster.events.find({ ...filter, after }),
    async waitFor(filter) {
      const options = { ...EVENTUALLY, message: `event ${JSON.stringify(filter)}` };
      await expect.poll(() => trial.events(filter).length, options).toBeGreaterThan(0);
      return trial.events(filter)[0]!;
    },
    switchedOff: () =>
      cluster.power.commands
        .slice(commandCount)
        .filter(({ command }) => command === "off")
        .map(({ node }) => node),
    async recover() {
      await sleep(AFTERMATH_MS);
      await cluster.settled(SETTLE_MS);
      await flushEvents(cluster);
    },
    async changedProcesses() {
      const now = await listProcesses(cluster);
      return [...now].filter(([name, id]) => processes.get(name) !== id).map(([name]) => name);
    },
    async harm() {
      await trial.recover();
      return [
        ...trial.switchedOff().map((node) => `${node} was switched off`),
        ...trial
          .events()
          .filter(({ type }) => HARM.test(type))
          .map(({ type, message }) => `${type}: ${message}`),
        ...(await trial.changedProcesses()).map((name) => `${name} has another process id`),
      ];
    },
  };
  return trial;
}

/** A command that changes the CIB and affects no resource. */
export function harmlessChange(): string {
  return `quorate resource set-meta server description change-${Date.now()}`;
}

/**
 * Changes the CIB and waits for the resulting event. Events arrive in order, so all earlier events
 * have arrived by then.
 */
async function flushEvents(cluster: ObservedCluster): Promise<void> {
  const filter = { type: "cib.changed", after: cluster.events.mark() };
  await cluster.machine("node1").must(harmlessChange());
  await expect.poll(() => cluster.events.find(filter).length, EVENTUALLY).toBeGreaterThan(0);
}

/** Maps "NODE PROGRAM" to the process id and the boot in which that id is valid. */
async function listProcesses({ machines }: ObservedCluster): Promise<ReadonlyMap<string, string>> {
  const processes = new Map<string, string>();
  for (const machine of machines.values()) {
    for (const line of (await machine.must(LIST_PROCESSES)).trim().split("\n")) {
      const [program, pid = ""] = line.split(" ");
      processes.set(`${machine.name} ${program}`, pid === "" ? "" : `${machine.boots()}/${pid}`);
    }
  }
  return processes;
}
