/** Sets either cluster manager up as the failover benchmark does, with a power switch. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connectClient } from "@quorate/client";
import { initAndJoin } from "../../systemd/machines/init-and-join.ts";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { idleDc } from "../../systemd/machines/pacemaker.ts";
import { startPacemaker } from "../failover/pacemaker-manager.ts";
import type { Rack } from "./rack.ts";
import { type Target, asStatements, asXml } from "./targets.ts";

const TOLERANCE_MS = 10_000;

export interface SiteManager {
  /** The command that has `resource update` and `resource disable`. */
  readonly tool: string;
  /** Writes the targets to a file on the machine, and returns the command that loads it. */
  loadCommand(machine: SystemdMachine, targets: readonly Target[]): string;
  /** Returns the DC if it has no work, and otherwise null. May throw while there is no DC. */
  idleDc(): Promise<SystemdMachine | null>;
}

export async function startQuorateSite({ machines, devices }: Rack): Promise<SiteManager> {
  const first = machines[0]!;
  await initAndJoin(machines, { initOptions: `--pause-tolerance ${TOLERANCE_MS / 1_000}s` });
  await first.must("quorate configure rsc_defaults resource-stickiness=1");
  for (const { id, definition } of devices.select("quick"))
    await first.must(`quorate fence create ${id} ${definition}`);
  await first.must("quorate wait healthy");
  return {
    tool: "quorate",
    loadCommand({ root }, targets) {
      writeFileSync(join(root, "root/site.crm"), asStatements(targets));
      return "quorate configure load update site.crm";
    },
    async idleDc() {
      const { root } = machines.find((one) => one.isOn())!;
      const client = connectClient({ address: `unix:${root}/run/quorate/policy-engine.sock` });
      try {
        if ((await client.dcWork())?.isIdle !== true) return null;
        const { dc } = await client.status();
        return machines.find(({ name }) => name === dc) ?? null;
      } finally {
        client.close();
      }
    },
  };
}

/** Raises the two limits on messages that Pacemaker needs raised for a large CIB. */
export async function startPacemakerSite({ machines, devices }: Rack): Promise<SiteManager> {
  const buffer = "PCMK_ipc_buffer=4194304";
  for (const machine of machines) await machine.must(`echo ${buffer} >> /etc/default/pacemaker`);
  const manager = await startPacemaker(machines, { toleranceMs: TOLERANCE_MS, resources: [] });
  await machines[0]!.must("crm_attribute --name cluster-ipc-limit --update 100000");
  for (const device of devices.select("quick")) await manager.addDevice(device);
  return {
    tool: `${buffer} pcs`,
    loadCommand({ root }, targets) {
      writeFileSync(join(root, "root/site.xml"), asXml(targets));
      return `${buffer} cibadmin --modify --scope configuration --timeout 600 --xml-file site.xml`;
    },
    async idleDc() {
      const dc = await idleDc(machines.find((one) => one.isOn())!);
      return machines.find(({ name }) => name === dc) ?? null;
    },
  };
}
