/** Runs one guest under each cluster manager, with the same monitor and pause tolerance. */
import type { Guest } from "../../systemd/guests/guest-disk.ts";
import { CREATE_FENCE_DEVICE, initAndJoin } from "../../systemd/machines/init-and-join.ts";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { TEST_ADDRESS } from "../../systemd/machines/network.ts";
import { areOnline, formPacemaker, idleDc } from "../../systemd/machines/pacemaker.ts";
import { until } from "../../testbed/until.ts";
import { corosyncTimeouts } from "../corosync-timeouts.ts";
import { WAIT } from "../failover/manager.ts";

export const SYSTEMS = ["Pacemaker", "Quorate"] as const;
export type System = (typeof SYSTEMS)[number];

export const GUEST: Guest = "alder";
export const CONFIG = "/etc/alder.xml";
/** Both agents advise this interval. */
export const MONITOR_MS = 10_000;
const TOLERANCE_MS = 10_000;

export interface Manager {
  start(hosts: readonly SystemdMachine[]): Promise<void>;
  /** Clears the failures, and waits until all nodes are online and nothing is left to do. */
  settle(hosts: readonly SystemdMachine[]): Promise<void>;
  /** Waits until a monitor of the guest has just ended. */
  afterMonitor?(host: SystemdMachine): Promise<unknown>;
}

/**
 * Without `load-threshold`, Pacemaker would take the load of the host for its own. Both managers
 * leave a fenced host off, because its boot would take the shared CPU from the recovery.
 */
const PACEMAKER_SETUP = `set -e
crm_attribute --name load-threshold --update 10000%
crm_attribute --name stonith-action --update off
create() { cibadmin --create --scope resources --xml-text "$1"; }
create '<primitive id="power" class="stonith" type="fence_test_power">
  <instance_attributes id="p"><nvpair id="p1" name="ip" value="${TEST_ADDRESS}"/></instance_attributes>
</primitive>'
create '<primitive id="${GUEST}" class="ocf" provider="heartbeat" type="VirtualDomain">
  <instance_attributes id="i">
    <nvpair id="i1" name="config" value="${CONFIG}"/>
    <nvpair id="i2" name="hypervisor" value="qemu:///system"/>
    <nvpair id="i3" name="migration_transport" value="ssh"/>
  </instance_attributes>
  <meta_attributes id="m">
    <nvpair id="m1" name="allow-migrate" value="true"/>
    <nvpair id="m2" name="resource-stickiness" value="100"/>
  </meta_attributes>
  <operations>
    <op id="o1" name="monitor" interval="${MONITOR_MS}ms" timeout="30s"/>
    <op id="o2" name="start" interval="0" timeout="90s"/>
    <op id="o3" name="stop" interval="0" timeout="90s"/>
  </operations>
</primitive>'`;

const QUORATE_SETUP = `set -e
${CREATE_FENCE_DEVICE}
quorate property set pause-tolerance=${TOLERANCE_MS}ms stonith-action=off
quorate resource create ${GUEST} ocf:quorate:VirtualDomain config=${CONFIG} migration_transport=ssh \\
  meta allow-migrate=true resource-stickiness=100`;

const AFTER_MONITOR = `runs() { pgrep -f 'VirtualDomain [m]onitor'; }
until runs; do sleep 0.03; done; while runs; do sleep 0.03; done`;

export const MANAGERS: Readonly<Record<System, Manager>> = {
  Pacemaker: {
    async start(hosts) {
      await formPacemaker(hosts, { totem: corosyncTimeouts(TOLERANCE_MS), startsAtBoot: true });
      await untilPacemakerIdle(hosts);
      await hosts[0]!.must(PACEMAKER_SETUP);
    },
    async settle(hosts) {
      await untilPacemakerIdle(hosts);
      await hosts[0]!.must("crm_resource --cleanup && crm_resource --wait");
    },
    afterMonitor: (host) => host.must(AFTER_MONITOR),
  },
  Quorate: {
    async start(hosts) {
      await initAndJoin(hosts);
      await hosts[0]!.must(QUORATE_SETUP);
    },
    async settle([first]) {
      const command = "quorate resource cleanup && quorate wait healthy --stable 2s --timeout 30s";
      await until("Quorate to be healthy", () => first!.must(command), {
        ...WAIT,
        retryOnError: true,
      });
    },
  },
};

async function untilPacemakerIdle(hosts: readonly SystemdMachine[]): Promise<void> {
  await until(
    "Pacemaker to be idle",
    async () => (await areOnline(hosts)) && idleDc(hosts[0]!),
    WAIT,
  );
}
