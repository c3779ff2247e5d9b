/** The process of one cluster. The procedure is the same for both managers. */
import { setTimeout as sleep } from "node:timers/promises";
import { experienceOf } from "../../systemd/guests/guest-disk.ts";
import {
  domainXml,
  hostsOf,
  signalQemu,
  startHypervisors,
} from "../../systemd/guests/hypervisors.ts";
import { serveCalls } from "../../testbed/private-process.ts";
import { until } from "../../testbed/until.ts";
import { WAIT } from "../failover/manager.ts";
import { CONFIG, GUEST, MANAGERS, MONITOR_MS, type System } from "./managers.ts";

export interface Trial {
  readonly fault: "kill" | "power-cut";
  /** When QEMU is killed, as a fraction of the monitor's interval. */
  readonly phase: number;
}

export interface Trials {
  /** Boots what is off, and waits until the cluster rests. */
  prepare(): Promise<void>;
  /** Returns the ms between the guest's last write and its first after the reboot. */
  measure(trial: Trial): Promise<number>;
}

async function startTrials({ system }: { readonly system: System }): Promise<Trials> {
  const manager = MANAGERS[system];
  const rack = await startHypervisors();
  const hosts = [...rack.machines.values()];
  // An idle libvirtd exits after two minutes, and its start would fall into some trials only
  const setUp = `echo "${domainXml(GUEST)}" >${CONFIG}
    echo LIBVIRTD_ARGS= >/etc/default/libvirtd && systemctl restart libvirtd`;
  await Promise.all(hosts.map((host) => host.must(setUp)));
  await manager.start(hosts);
  const pulses = rack.disk.pulses(GUEST);
  return {
    async prepare() {
      await Promise.all(hosts.map((host) => host.powerOn()));
      await manager.settle(hosts);
      await until("the guest to write", () => pulses.length > 0, WAIT);
      if (experienceOf(pulses, 0).staleWrites > 0) throw new Error("the guest had two writers");
    },
    async measure({ fault, phase }) {
      const [host] = await hostsOf(rack, GUEST);
      if (host === undefined) throw new Error("the guest does not run");
      if (fault === "kill") {
        await manager.afterMonitor?.(host);
        await sleep(phase * MONITOR_MS);
      }
      const sinceMs = performance.now();
      await (fault === "kill" ? signalQemu(host, GUEST, "KILL") : host.powerCut());
      await until("the guest to reboot", () => experienceOf(pulses, sinceMs).reboots > 0, WAIT);
      return experienceOf(pulses, sinceMs).longestGapMs;
    },
  };
}

serveCalls(startTrials);
