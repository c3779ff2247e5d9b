/** The equipment of docs/recipes/two-rooms.md: two rooms, each with a machine, a BMC and a PDU. */
import { startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { startRedfishServer } from "@quorate/fixtures/redfish-server";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { BRIDGE, ip } from "../../testbed/bridge.ts";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { TEST_ADDRESS, setLastingLosses } from "../machines/network.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { makeSystemdMachines } from "../machines/systemd-machines.ts";

const HTTPS_PORT = 443;
const SNMP_PORT = 161;

export interface Room {
  readonly machine: SystemdMachine;
  readonly deviceAddresses: readonly string[];
  /** That of the BMC's certificate. */
  readonly fingerprint: string;
  /** The devices that have switched the machine off, in order. */
  readonly offs: ("bmc" | "pdu")[];
  /** Without its power cord, the machine is off and its BMC is silent. */
  setPlugged(isPlugged: boolean): Promise<void>;
}

export interface Site {
  readonly cluster: ObservedCluster;
  readonly rooms: readonly Room[];
  readonly pager: WebhookSink;
  /** Cuts each machine off from these addresses of the other room, also after a reboot. */
  cutLink(addressesIn: (room: Room) => readonly string[]): Promise<void>;
  close(): Promise<void>;
}

export async function startSite(): Promise<Site> {
  const cleanups: Cleanups = [];
  const close = (): Promise<void> => runCleanups(cleanups);
  try {
    const cluster = observe(await makeSystemdMachines({ machines: 3 }));
    cleanups.push(() => cluster.close());
    const pager = await startWebhookSink({ address: TEST_ADDRESS });
    cleanups.push(() => pager.close());
    const rooms = [await equipRoom(cluster, 1, cleanups), await equipRoom(cluster, 2, cleanups)];
    await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
    return { cluster, rooms, pager, cutLink: (addressesIn) => cutLink(rooms, addressesIn), close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function cutLink(
  rooms: readonly Room[],
  addressesIn: (room: Room) => readonly string[],
): Promise<void> {
  for (const room of rooms) {
    const peers = rooms.filter((other) => other !== room).flatMap(addressesIn);
    const losses = peers.map((peer) => ({ direction: "out", peer, percent: 100 }) as const);
    await setLastingLosses(room.machine.name, losses);
  }
}

async function equipRoom(
  cluster: ObservedCluster,
  number: number,
  cleanups: Cleanups,
): Promise<Room> {
  const machine = cluster.machine(`node${number}`);
  const deviceAddresses = [`10.77.0.20${number}`, `10.77.0.21${number}`] as const;
  const offs: Room["offs"] = [];
  const supply = { isPlugged: true, isOutletOn: true };
  for (const address of deviceAddresses) await ip("addr", "add", `${address}/24`, "dev", BRIDGE);

  /** No device waits for the boot. If that fails, so does the next command on the machine. */
  async function setPower(isOn: boolean): Promise<void> {
    if (isOn) void machine.powerOn().catch(() => undefined);
    else await machine.powerCut();
  }
  const bmc = await startRedfishServer({
    address: deviceAddresses[0],
    port: HTTPS_PORT,
    user: "admin",
    password: "PASSWORD",
    hasPower: () => machine.isOn(),
    onPower(isOn) {
      if (!isOn) offs.push("bmc");
      return setPower(isOn);
    },
  });
  cleanups.push(() => bmc.close());

  function changeSupply(change: Partial<typeof supply>): Promise<void> {
    const { isPlugged, isOutletOn } = Object.assign(supply, change);
    bmc.setSilent(!isPlugged || !isOutletOn);
    return setPower(isPlugged && isOutletOn);
  }
  const pdu = await startPduEmulator({
    address: deviceAddresses[1],
    port: SNMP_PORT,
    outlets: [{ number: 1, name: machine.name }],
    onSwitch({ powered }) {
      if (!powered) offs.push("pdu");
      return changeSupply({ isOutletOn: powered });
    },
  });
  cleanups.push(() => pdu.close());
  const setPlugged = (isPlugged: boolean): Promise<void> => changeSupply({ isPlugged });
  return { machine, deviceAddresses, fingerprint: bmc.fingerprint, offs, setPlugged };
}
