/** Drives Debian's Pacemaker and Corosync, for the takeover tests, the twin and the benchmarks. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { until } from "../../testbed/until.ts";
import { images } from "./images.ts";
import type { SystemdMachine } from "./machine.ts";
import { LAYER } from "./overlay.ts";
import {
  type SystemdMachines,
  type SystemdMachinesOptions,
  makeSystemdMachines,
} from "./systemd-machines.ts";

/** A section of corosync.conf, because the machines may not enlarge their socket buffers. */
export const SYSTEM_SECTION = "system {\n  allow_knet_handle_fallback: yes\n}\n";
const WAIT = { timeoutMs: 5 * 60_000, pollMs: 1_000 };
const PCS_MS_MAX = 10 * 60_000;

/** The machines have both cluster managers installed, and are powered off. */
export function makePacemakerMachines(options: SystemdMachinesOptions): Promise<SystemdMachines> {
  return makeSystemdMachines({ ...options, extraLayer: join(images()?.pacemaker ?? "", LAYER) });
}

/** Makes one cluster of the running machines. `totem` has settings of that Corosync section. */
export async function formPacemaker(
  machines: readonly SystemdMachine[],
  { totem, startsAtBoot }: { totem: Record<string, number>; startsAtBoot: boolean },
): Promise<void> {
  const script = `set -e
printf %s '${corosyncConf(machines, totem)}' > /etc/corosync/corosync.conf
(umask 077; printf %s '${randomBytes(128).toString("hex")}' > /etc/corosync/authkey)
systemctl --quiet ${startsAtBoot ? "enable --now" : "start"} corosync pacemaker`;
  await Promise.all(machines.map((machine) => machine.must(script)));
}

/**
 * Waits for all nodes, and pushes the changes of `script` at once. The script calls pcs as `p`. The
 * load throttle is turned off, because Pacemaker would take the load of the host for its own.
 */
export async function configurePacemaker(
  machines: readonly SystemdMachine[],
  script: string,
): Promise<void> {
  await until("Pacemaker to have all nodes", () => areOnline(machines), WAIT);
  const batch = `set -e
pcs cluster cib new.xml
p() { pcs -f new.xml "$@"; }
p property set load-threshold=10000%
${script}
pcs cluster cib-push new.xml --config`;
  await machines[0]!.must(batch, PCS_MS_MAX);
}

/** True if exactly these machines are online, and no node waits to be fenced. */
export async function areOnline(machines: readonly SystemdMachine[]): Promise<boolean> {
  const { stdout } = await machines[0]!.run("crm_mon -1");
  const names = machines.map(({ name }) => name).join(" ");
  return stdout.includes(`Online: [ ${names} ]`) && !stdout.includes("UNCLEAN");
}

/** Returns the name of the DC if it has no work, and otherwise null. */
export async function idleDc(asked: SystemdMachine): Promise<string | null> {
  const dc = (await asked.run("crmadmin --quiet --timeout 3s --dc_lookup")).stdout.trim();
  return dc !== "" && (await isDcIdle(asked, dc)) ? dc : null;
}

export async function isDcIdle(asked: SystemdMachine, dc: string): Promise<boolean> {
  const { stdout } = await asked.run(`crmadmin --quiet --timeout 3s --status ${dc} 2>&1`);
  return stdout.includes("S_IDLE");
}

/** Waits until Pacemaker plans no further operation of any resource. */
export async function pacemakerSettled(rack: SystemdMachines): Promise<void> {
  const plan = "crm_simulate --quiet --live-check --save-graph graph.xml && cat graph.xml";
  const isSettled = async (): Promise<boolean> =>
    !(await rack.machine("node1").must(plan)).includes("<rsc_op");
  await until("Pacemaker to finish its transition", isSettled, WAIT);
}

function corosyncConf(machines: readonly SystemdMachine[], totem: Record<string, number>): string {
  const settings = Object.entries(totem).map(([name, value]) => `  ${name}: ${value}`);
  const nodes = machines.map(
    ({ name, address }, at) => `  node {
    ring0_addr: ${address}
    name: ${name}
    nodeid: ${at + 1}
  }`,
  );
  return `totem {
  version: 2
  cluster_name: shop
  transport: knet
  crypto_cipher: aes256
  crypto_hash: sha256
${settings.join("\n")}
}
nodelist {
${nodes.join("\n")}
}
quorum {
  provider: corosync_votequorum${machines.length === 2 ? "\n  two_node: 1" : ""}
}
${SYSTEM_SECTION}`;
}
