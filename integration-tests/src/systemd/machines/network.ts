/**
 * The network of the systemd machines. The functions here identify machines by name. The test
 * process is connected to the same network, as a client.
 */
import { readlinkSync } from "node:fs";
import {
  ip,
  makeBridge,
  plugIn,
  removeBridge,
  setPortForwarding,
  setPortLosses,
  unplug,
} from "../../testbed/bridge.ts";
import type { PacketLoss } from "../../testbed/machine.ts";
import { mustRun } from "../../testbed/run-setup-command.ts";

const SECOND_BRIDGE = "san0";

/** Address of the test process, where the power switch listens. */
export const TEST_ADDRESS = "10.77.0.250";

/** The rules of `setLastingLosses`, by machine. Each boot creates a new port, which needs them. */
const lastingLosses = new Map<string, readonly PacketLoss[]>();

export async function makeLan(): Promise<void> {
  await makeBridge(`${TEST_ADDRESS}/24`);
}

export async function removeLan(): Promise<void> {
  await removeBridge();
  // most tests never create this bridge
  await ip("link", "del", SECOND_BRIDGE).catch(() => undefined);
}

/** Connects a booting machine. `pid` is its init process. */
export async function plugIntoLan(machine: string, pid: number): Promise<void> {
  const port = portOf(machine);
  await unplug(port); // the previous boot may have left this port behind
  await plugIn({ port, pid });
  const losses = lastingLosses.get(machine) ?? [];
  if (losses.length > 0) await setPortLosses(port, losses);
}

/**
 * Returns the name of the bridge interface (the network switch port) that a machine is plugged
 * into.
 */
function portOf(machine: string): string {
  return `to-${machine}`;
}

/** Blocks or unblocks the machine's port on the network switch. */
export async function setForwarding(machine: string, isForwarding: boolean): Promise<void> {
  await ifPlugged(setPortForwarding(portOf(machine), isForwarding));
}

/** Randomly drops this percentage of the IPv4 packets to the machine. 0 ends the loss. */
export async function setPacketLoss(machine: string, percent: number): Promise<void> {
  await ifPlugged(setPortLosses(portOf(machine), [{ direction: "in", peer: null, percent }]));
}

/**
 * Drops all IPv4 packets between the machine and the address `peer`, until the machine is switched
 * off. Null ends the loss.
 */
export async function setUnreachablePeer(machine: string, peer: string | null): Promise<void> {
  const directions = peer === null ? [] : (["in", "out"] as const);
  const losses = directions.map((direction) => ({ direction, peer, percent: 100 }));
  await ifPlugged(setPortLosses(portOf(machine), losses));
}

/** Drops packets at the machine's port, also after a reboot. An empty list ends the loss. */
export async function setLastingLosses(
  machine: string,
  losses: readonly PacketLoss[],
): Promise<void> {
  lastingLosses.set(machine, losses);
  await ifPlugged(setPortLosses(portOf(machine), losses));
}

/** Returns how many packets the loss rules of the machine's port have dropped since it booted. */
export function droppedPackets(machine: string): number {
  const listed = mustRun("tc", ["-s", "-json", "qdisc", "show", "dev", portOf(machine)]);
  const queues = JSON.parse(listed) as readonly { kind: string; drops: number }[];
  return queues.find(({ kind }) => kind === "clsact")?.drops ?? 0;
}

/**
 * Waits for a change to a network switch port, and ignores the error if the port does not exist. A
 * machine that is off has no port, and gets a new port when it boots.
 */
async function ifPlugged(change: Promise<unknown>): Promise<void> {
  await change.catch((error: unknown) => {
    if (!/Cannot find device|No such device/.test(String(error))) throw error;
  });
}

/**
 * Connects a machine to a second network until the machine is switched off. `root` is the path of
 * the machine's root file system. That path is a link into /proc, which reveals the pid of the
 * machine's init process.
 */
export async function plugIntoSecond(name: string, root: string, address: string): Promise<void> {
  const pid = /\/proc\/(\d+)\//.exec(readlinkSync(root))?.[1];
  if (pid === undefined) throw new Error(`${name} is off`);
  await ip("link", "add", SECOND_BRIDGE, "type", "bridge").catch(() => undefined); // may exist
  await ip("link", "set", SECOND_BRIDGE, "up");
  const port = `san-${name}`;
  await unplug(port);
  await plugIn({ port, pid: Number(pid), card: "eth1", bridge: SECOND_BRIDGE });
  const inside = ["--target", pid, "--net", "ip"];
  mustRun("nsenter", [...inside, "addr", "add", `${address}/24`, "dev", "eth1"]);
  mustRun("nsenter", [...inside, "link", "set", "eth1", "up"]);
}
