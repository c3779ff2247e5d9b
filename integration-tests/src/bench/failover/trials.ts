/** The process of one cluster. The procedure is the same for both cluster managers. */
import { setTimeout as sleep } from "node:timers/promises";
import { observe } from "../../systemd/machines/observed-cluster.ts";
import { serveCalls } from "../../testbed/private-process.ts";
import { until } from "../../testbed/until.ts";
import { hasFile } from "../packages.ts";
import { awaitPage } from "./client.ts";
import { duringFault } from "./faults.ts";
import { type FenceDevice, bootMachines } from "./fence-devices.ts";
import { type Entry, type Steps, WAIT } from "./manager.ts";
import { startPacemaker } from "./pacemaker-manager.ts";
import { startQuorate } from "./quorate-manager.ts";
import { type Fault, type Row, isResourceFault } from "./rows.ts";
import type { Column, Times } from "./samples.ts";
import { MEMBERS, resourceDefinitions } from "./site.ts";

/** The wait before a trial, in which the cluster finishes its work and enters idle mode. */
const REST_MS = 4_000;
/** The wait after a recovery, so that reading the logs does not slow down its last steps. */
const AFTER_RECOVERY_MS = 1_000;
/** A cluster may decide to fence a node just before its pause ends, and do so a little later. */
const AFTER_PAUSE_MS = 3_000;
/** The commit of `--against` may be older than this driver. */
const REDFISH_DRIVER = "services/fencing-gateway/src/redfish";

export interface ClusterOptions extends Column {
  readonly nodes: number;
  readonly toleranceMs: number;
}

export interface Outcome {
  readonly times: Times;
  /** The manager's own account of the outage, with times since the fault. */
  readonly timeline: readonly Entry[];
}

/** `measure` and `survivesPause` cause little load. Call `prepare` before each of them. */
export interface Trials {
  /** Boots what is off, configures the row's device, and puts the group on the row's victim. */
  prepare(row: Pick<Row, "fault" | "device" | "victim">): Promise<void>;
  /** Injects the fault after a rest and `delayMs`. */
  measure(trial: { fault: Fault; delayMs: number }): Promise<Outcome>;
  survivesPause(pauseMs: number): Promise<boolean>;
}

/** Boots the machines, and sets the cluster up. They run until the process exits. */
async function startTrials(options: ClusterOptions): Promise<Trials> {
  const { system, commit, agents, nodes, toleranceMs } = options;
  const hasOwnDriver =
    agents === "quorate" && (commit === undefined || hasFile(commit, REDFISH_DRIVER));
  const redfishType = hasOwnDriver ? "redfish" : "fence_redfish";
  const { rack, machines, devices } = await bootMachines(nodes, redfishType);
  const site = { toleranceMs, resources: resourceDefinitions(agents) };
  const startObserved = async (): ReturnType<typeof startQuorate> => {
    const cluster = observe(rack);
    await cluster.pollingClient.stop(); // too coarse: see client.ts
    return startQuorate(cluster, site);
  };
  const manager = await (system === "pacemaker" ? startPacemaker(machines, site) : startObserved());
  let configured: readonly FenceDevice[] = [];
  let failedResource: string | null = null;
  let victim = machines[0]!;

  return {
    async prepare(row) {
      await devices.restorePower();
      if (configured.length > 0) await manager.settle();
      // Quorate delays the restart of a resource that has failed shortly before
      if (failedResource !== null) await manager.cleanUp(failedResource);
      failedResource = null;
      const wanted = devices.select(row.device);
      if (wanted !== configured) {
        for (const device of wanted) await manager.addDevice(device);
        for (const device of configured) await manager.removeDevice(device);
        configured = wanted;
      }
      if (row.fault === "panic") await manager.enableCrashReports?.();
      const { dc, active } = await manager.settle();
      const fits = (node: string): boolean =>
        row.victim === null || (node === dc) === (row.victim === "dc");
      victim = fits(active) ? rack.machine(active) : machines.find(({ name }) => fits(name))!;
      if (victim.name !== active) await manager.move(victim.name);
      await manager.settle();
    },

    async measure({ fault, delayMs }) {
      const isOfResource = isResourceFault(fault);
      if (isOfResource) failedResource = MEMBERS[fault].id;
      await sleep(REST_MS + delayMs);
      await awaitPage(REST_MS);
      const peers = machines.filter((machine) => machine !== victim);
      const target = { machine: victim, outlet: devices.outlet(victim.name), peers };
      let [faultMs, servedMs] = [0, 0];
      await duringFault(fault, target, async (atMs) => {
        faultMs = atMs;
        const awaitsGap = fault === "main-process"; // its workers still answer
        servedMs = await awaitPage(toleranceMs + WAIT.timeoutMs, { awaitsGap });
      });
      // Without this step, the fault has not had its intended effect
      const proof = isOfResource ? "resourceFailedMs" : "fencingConfirmedMs";
      const readSteps = async (): Promise<Steps | null> => {
        const steps = await manager.steps(victim.name, faultMs);
        return steps[proof] === null ? null : steps;
      };
      await sleep(AFTER_RECOVERY_MS);
      const steps = await until("the cluster to report the failure", readSteps, WAIT);
      const times = {
        outageMs: servedMs - faultMs,
        noticedMs: between(faultMs, isOfResource ? steps.resourceFailedMs : steps.nodeLostMs),
        fencingMs: between(steps.fencingOrderedMs, steps.fencingConfirmedMs),
      };
      const entries = await manager.timeline(faultMs);
      return { times, timeline: entries.map((one) => ({ ...one, atMs: one.atMs - faultMs })) };
    },

    async survivesPause(pauseMs) {
      await sleep(REST_MS);
      const pausedMs = Date.now();
      await victim.pauseDuring(() => sleep(pauseMs));
      await sleep(AFTER_PAUSE_MS);
      await awaitPage(WAIT.timeoutMs);
      return victim.isOn() && (await manager.steps(victim.name, pausedMs)).nodeLostMs === null;
    },
  };
}

function between(fromMs: number | null, toMs: number | null): number | null {
  return fromMs === null || toMs === null ? null : toMs - fromMs;
}

serveCalls(startTrials);
