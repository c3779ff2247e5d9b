/**
 * Watches the cluster from outside during a chaos run: whether there is a DC, whether each resource
 * runs, and whether a healthy node is fenced.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterEvent } from "@quorate/core";
import type { TestCluster } from "../testbed/test-cluster.ts";
import type { Fault } from "./fault.ts";
import { Health } from "./health.ts";
import type { LockResources } from "./double-start-detector.ts";
import { type Gap, LongestGap } from "./longest-downtime-tracker.ts";
import type { Fencing, Violation, ViolationKind } from "./result.ts";

export interface Observer {
  fencings(): readonly Fencing[];
  longestWithoutDc(): Gap | null;
  longestOutage(): Gap | null;
  wasHealthy(node: string, atMs: number): boolean;
  /**
   * Must be called just before a fault is injected, so that the observer attributes the effects
   * that follow to that fault.
   */
  noteFault(): void;
  stop(): Promise<void>;
}

export interface ObserverOptions {
  readonly cluster: TestCluster;
  readonly locks: LockResources;
  readonly faults: () => readonly Fault[];
  /** Called for each fencing, in the order of the cluster's events. */
  readonly onFencing: (fencing: Fencing) => void;
  /** Called when a resource runs again after a long outage. */
  readonly onReturn: (resource: string, missingMs: number) => void;
  /** Called once for each violation, when the violation is first seen. */
  readonly onViolation: (violation: Violation) => void;
}

const POLL_MS = 100;
const DC_POLL_MS = 500;
/**
 * An outage counts as long if it exceeds this time, which is enough for a failover that includes a
 * reboot.
 */
const LONG_MS = 15_000;

export function startObserver(options: ObserverOptions): Observer {
  const { cluster, locks, faults, onFencing, onReturn, onViolation } = options;
  const health = new Health();
  const dc = new LongestGap();
  const resources = new LongestGap();
  const fencings: Fencing[] = [];
  const reported = new Set<string>();
  /**
   * For each node that is out of the cluster, the last time at which the observer saw that the node
   * was not a member.
   */
  const awayMs = new Map<string, number>();
  let mark = cluster.events.mark();
  let stopped = false;

  const reportOnce = (kind: ViolationKind, text: string): void => {
    // Strip the timestamp, so that a repeated violation is reported only once
    const what = text.replace(/^[\d-]+T[\d:.]+Z:? /, "");
    if (reported.has(what)) return;
    reported.add(what);
    onViolation({ kind, text });
  };
  const judge = ({ type, node, atMs, message, data }: ClusterEvent): void => {
    if (node === null) return;
    const healthy = health.wasHealthy(node, atMs);
    if (type === "node.joined" && atMs > (awayMs.get(node) ?? 0)) awayMs.delete(node);
    if (type === "node.lost") {
      awayMs.set(node, Math.max(atMs, awayMs.get(node) ?? 0));
      if (healthy) reportOnce("healthy node lost", message);
    }
    if (type !== "fencing.started") return;
    const reason = (data["reason"] ?? message).replace(`${node} is lost: `, "");
    const fencing = { node, reason };
    fencings.push(fencing);
    onFencing(fencing);
    if (healthy) reportOnce("healthy node fenced", message);
  };
  const recordHealth = (): void => {
    const nowMs = Date.now();
    const nodes = [...cluster.machines.keys()];
    for (const [node, machine] of cluster.machines) if (!machine.isOn()) awayMs.set(node, nowMs);
    health.sample(nowMs, { nodes, away: new Set(awayMs.keys()), faults: faults() });
  };
  const sample = (): void => {
    const nowMs = Date.now();
    recordHealth();
    const running = [...locks.running()];
    for (const group of cluster.layout.virtualAddresses.keys()) {
      const isHeld = cluster.owners.heldSince(group, nowMs - 2 * POLL_MS).size > 0;
      if (isHeld) running.push(`server${group}`);
    }
    for (const name of running) {
      const missingMs = resources.see(name, nowMs);
      if (missingMs > LONG_MS) onReturn(name, missingMs);
    }
    const conflicts = [...locks.conflicts(), ...cluster.owners.conflicts()];
    for (const text of conflicts) reportOnce("double activity", text);
    for (const text of cluster.events.problems()) reportOnce("events differ", text);
    const events = cluster.events.find({ after: mark });
    mark = cluster.events.mark();
    for (const event of events) judge(event);
  };
  const watch = async (): Promise<void> => {
    while (!stopped) {
      sample();
      await sleep(POLL_MS);
    }
  };
  const watchDc = async (node: string): Promise<void> => {
    while (!stopped) {
      const seen = await cluster.status(node).catch(() => null); // the node may be off or hung
      if (seen !== null && seen.haveQuorum && seen.dc !== null) dc.see("DC", Date.now());
      await sleep(DC_POLL_MS);
    }
  };
  const watches = [watch(), ...[...cluster.machines.keys()].map(watchDc)];

  return {
    fencings: () => fencings,
    longestWithoutDc: () => dc.at(Date.now()),
    longestOutage: () => resources.at(Date.now()),
    wasHealthy: (node, atMs) => health.wasHealthy(node, atMs),
    noteFault: recordHealth,
    async stop() {
      stopped = true;
      await Promise.all(watches);
      sample();
    },
  };
}
