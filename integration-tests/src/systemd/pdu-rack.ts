/** Fresh Debian machines that are plugged into an emulated APC PDU, as the tutorials assume. */
import { type PduEmulator, startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { until } from "../testbed/until.ts";
import { WAIT_MS } from "./docs-page-runner.ts";
import { TEST_ADDRESS } from "./machines/network.ts";
import { type ObservedCluster, observe } from "./machines/observed-cluster.ts";
import { type SystemdMachinesOptions, makeSystemdMachines } from "./machines/systemd-machines.ts";

const SNMP_PORT = 161;

export interface PduRack {
  readonly cluster: ObservedCluster;
  /** Every change of an outlet, in order, such as `node2 off`. */
  readonly switched: readonly string[];
  /** Pulls the power cord. The outlet stays on, and switching it does not boot the machine. */
  unplug(node: string): Promise<void>;
  /** Waits until a fencing has switched the outlet on again, and plugs the machine in. */
  plugIn(node: string): Promise<void>;
  close(): Promise<void>;
}

export interface PduRackOptions extends Omit<SystemdMachinesOptions, "machines"> {
  /** The PDU's SNMP write community. Default: `private`. */
  readonly community?: string;
}

/** Resolves when all machines have booted. By default, each has the Debian package in /root. */
export async function startPduRack(
  machines: number,
  { community = "private", ...disks }: PduRackOptions = {},
): Promise<PduRack> {
  const cluster = observe(
    await makeSystemdMachines({ machines, quorate: "Debian package", ...disks }),
  );
  const switched: string[] = [];
  const unplugged = new Set<string>();
  let pdu: PduEmulator | null = null;

  async function switchOutlet(node: string, powered: boolean): Promise<void> {
    switched.push(`${node} ${powered ? "on" : "off"}`);
    const machine = cluster.machine(node);
    if (!powered) await machine.powerCut();
    // Like a real PDU, do not wait for the machine to boot. If the boot fails, the next command on
    // that machine fails.
    else if (!unplugged.has(node)) void machine.powerOn().catch(() => undefined);
  }

  async function close(): Promise<void> {
    await pdu?.close();
    await cluster.close();
  }

  try {
    pdu = await startPduEmulator({
      address: TEST_ADDRESS,
      port: SNMP_PORT,
      communities: { read: "public", write: community },
      outlets: [...cluster.machines.keys()].map((name, index) => ({ number: index + 1, name })),
      onSwitch: ({ outlet, powered }) => switchOutlet(outlet.name, powered),
    });
    await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
  } catch (error) {
    await close();
    throw error;
  }
  return {
    cluster,
    switched,
    unplug(node) {
      unplugged.add(node);
      return cluster.machine(node).powerCut();
    },
    async plugIn(node) {
      const isOn = (): boolean => switched.includes(`${node} on`);
      await until(`the PDU to switch ${node} on`, isOn, { timeoutMs: WAIT_MS });
      unplugged.delete(node);
      await cluster.machine(node).powerOn();
    },
    close,
  };
}
