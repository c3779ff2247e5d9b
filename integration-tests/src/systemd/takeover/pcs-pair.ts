/**
 * Two Debian 12 machines that pcs has made into a cluster of Pacemaker 2.1: IPMI with a delay, an
 * address with `systemd:nginx`, a ping clone with its rule, and an alert agent.
 */
import { join } from "node:path";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { type IpmiSim, startIpmiSim } from "@quorate/fixtures/ipmi-sim";
import { until } from "../../testbed/until.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import {
  SYSTEM_SECTION,
  configurePacemaker,
  makePacemakerMachines,
  pacemakerSettled,
} from "../machines/pacemaker.ts";
import { PAGE } from "../machines/shared-disk.ts";
import type { SystemdMachines } from "../machines/systemd-machines.ts";
import { FENCE_PASSWORD } from "./pacemaker-cluster.ts";

export interface PcsPair {
  readonly rack: SystemdMachines;
  /** The commands that the BMCs have received. */
  powerCommands(): readonly string[];
  close(): Promise<void>;
}

export const PAIR: readonly string[] = ["node1", "node2"];
export const ALERT_LOG = "/var/tmp/alerts.log";
/** A unit of the site that must run for as long as the cluster manager does. */
export const SITE_UNIT = "site-storage.service";
const FIRST_IPMI_PORT = 6230;
const WAIT = { timeoutMs: 5 * 60_000, pollMs: 1_000 };

const MACHINE = `set -e
echo '${PAGE}' > /var/www/html/index.html
printf '#!/bin/sh\\necho "$CRM_alert_kind $CRM_alert_rsc $CRM_alert_task" >> "$CRM_alert_recipient"\\n' \\
  > /usr/local/bin/log-alert
chmod +x /usr/local/bin/log-alert
install -m 600 -o hacluster /dev/null ${ALERT_LOG}
printf '[Unit]\\nBefore=pacemaker.service\\n[Service]\\nExecStart=sleep infinity\\n' \\
  > /etc/systemd/system/${SITE_UNIT}
mkdir /etc/systemd/system/pcsd-ruby.service.d
printf '[Service]\\nTimeoutStopSec=2\\n' > /etc/systemd/system/pcsd-ruby.service.d/quick.conf
echo PCSD_WORKER_COUNT=1 >> /etc/default/pcsd
echo hacluster:hacluster | chpasswd
systemctl daemon-reload
systemctl start ${SITE_UNIT}
systemctl enable --now --quiet ssh pcsd`;
/** The long token timeout keeps a busy host from getting a healthy node fenced. */
const CLUSTER = `set -e
pcs host auth ${PAIR.join(" ")} -u hacluster -p hacluster
pcs cluster setup shop node1 addr=10.77.0.1 node2 addr=10.77.0.2 totem token=10000 --force --enable`;
const START = `printf %s '${SYSTEM_SECTION}' >> /etc/corosync/corosync.conf
pcs cluster start`;
const bmc = (node: string, at: number): string =>
  `p stonith create bmc-${node} fence_ipmilan ip=${TEST_ADDRESS} ipport=${FIRST_IPMI_PORT + at} \\
  username=admin password=${FENCE_PASSWORD} lanplus=1 cipher=3 pcmk_host_list=${node} \\
  ${at === 0 ? "delay=5" : ""}
p constraint location bmc-${node} avoids ${node}`;
const RESOURCES = `p property set dc-deadtime=3s
${PAIR.map(bmc).join("\n")}
p resource create ping ocf:pacemaker:ping host_list=${TEST_ADDRESS} dampen=5s multiplier=1000 clone
p resource create address ocf:heartbeat:IPaddr2 ip=${ADDRESS} cidr_netmask=24 --group web
p resource create server systemd:nginx --group web
p constraint location web rule score=-INFINITY pingd lt 1 or not_defined pingd
p alert create id=log path=/usr/local/bin/log-alert
p alert recipient add log value=${ALERT_LOG}`;

export async function startPcsPair(): Promise<PcsPair> {
  const program = await findDebianProgram({ package: "openipmi", name: "ipmi_sim" });
  if (program === null) throw new Error("ipmi_sim is not available");
  const rack = await makePacemakerMachines({ machines: PAIR.length });
  const bmcs: IpmiSim[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(bmcs.map((one) => one.close()));
    await rack.close();
  };
  try {
    for (const [at, node] of PAIR.entries()) {
      const place = { dir: join(rack.dir, `bmc-${node}`), address: TEST_ADDRESS };
      const login = { user: "admin", password: FENCE_PASSWORD };
      bmcs.push(await startIpmiSim({ program, ...place, port: FIRST_IPMI_PORT + at, ...login }));
    }
    await setUp(rack);
  } catch (error) {
    await close();
    throw error;
  }
  const powerCommands = (): readonly string[] =>
    bmcs.flatMap((one) => one.orders()).filter((line) => line !== "");
  return { rack, powerCommands, close };
}

async function setUp(rack: SystemdMachines): Promise<void> {
  const machines = [...rack.machines.values()];
  const first = rack.machine("node1");
  await Promise.all(machines.map((machine) => machine.powerOn()));
  await Promise.all(machines.map((machine) => machine.must(MACHINE)));
  const publicKey = await first.must(
    "ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519 && cat /root/.ssh/id_ed25519.pub",
  );
  await rack
    .machine("node2")
    .must(`mkdir -p /root/.ssh && printf %s '${publicKey}' > /root/.ssh/authorized_keys`);
  await first.must("ssh-keyscan node2 > /root/.ssh/known_hosts");
  await first.must(CLUSTER);
  await Promise.all(machines.map((machine) => machine.must(START)));
  await configurePacemaker(machines, RESOURCES);
  const isServing = async (): Promise<boolean> =>
    /server\s.*Started/.test((await first.run("crm_mon -1")).stdout);
  await until("nginx to run", isServing, WAIT);
  await pacemakerSettled(rack);
}
