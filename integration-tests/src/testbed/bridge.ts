/**
 * The switch that connects namespace machines and systemd machines: a Linux bridge with one veth
 * port per machine. Needs root. The caller must be in a private network namespace.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { PacketLoss } from "./machine.ts";
import { packetFilter } from "./packet-filter.ts";

const run = promisify(execFile);

export const BRIDGE = "quorate0";
/**
 * A bridge without a fixed MAC address borrows one from a port and changes it as ports come and go.
 * Machines with the old address in their ARP cache then cannot reach the power switch.
 */
const BRIDGE_MAC = "02:51:55:4f:52:41";

export interface Cable {
  /** The name of the interface on the bridge's side of the veth pair. */
  readonly port: string;
  /** A process in the machine's network namespace. */
  readonly pid: number;
  /** Name of the interface in the machine. Default: eth0. */
  readonly card?: string;
  /** Default: BRIDGE. */
  readonly bridge?: string;
}

/**
 * Creates the bridge. `cidr` is the address of the test process, which also hosts the power switch
 * and the other fake servers.
 */
export async function makeBridge(cidr: string): Promise<void> {
  await ip("link", "set", "lo", "up");
  await ip("link", "add", BRIDGE, "address", BRIDGE_MAC, "type", "bridge");
  await ip("addr", "add", cidr, "dev", BRIDGE);
  await ip("link", "set", BRIDGE, "up");
}

/** All machines must be off. */
export async function removeBridge(): Promise<void> {
  await ip("link", "del", BRIDGE);
}

/** Gives a machine a network card that is connected to the bridge. */
export async function plugIn({ port, pid, card = "eth0", bridge = BRIDGE }: Cable): Promise<void> {
  await ip("link", "add", port, "type", "veth", "peer", "name", card, "netns", String(pid));
  await ip("link", "set", port, "master", bridge, "up");
}

/** Removes a port, if it exists. The kernel does so too, but only some time after a power cut. */
export async function unplug(port: string): Promise<void> {
  await ip("link", "del", port).catch(() => undefined);
}

/** A blocked port keeps its carrier and forwards nothing, as during a spanning tree change. */
export async function setPortForwarding(port: string, isForwarding: boolean): Promise<void> {
  await ip("link", "set", port, ...(isForwarding ? ["master", BRIDGE] : ["nomaster"]));
}

/**
 * Replaces the packet loss of a port in both directions at once. Directions are seen from the
 * machine, so its outgoing packets are the port's ingress.
 */
export async function setPortLosses(port: string, losses: readonly PacketLoss[]): Promise<void> {
  const filter = (hook: string, direction: PacketLoss["direction"]): string => {
    const program = packetFilter(losses.filter((loss) => loss.direction === direction));
    const rule = `handle 1 prio 1 protocol all bpf da bytecode "${program}"`;
    return `filter replace dev ${port} ${hook} ${rule}\n`;
  };
  const done = run("tc", ["-batch", "-"]);
  const qdisc = `qdisc replace dev ${port} clsact\n`;
  done.child.stdin?.end(`${qdisc}${filter("ingress", "out")}${filter("egress", "in")}`);
  await done;
}

export async function ip(...args: readonly string[]): Promise<void> {
  await run("ip", args);
}
