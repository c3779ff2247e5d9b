/**
 * The network switch that connects the test machines: a Linux bridge with one veth interface (a
 * "port") per machine. Needs root. The caller must be in a private network namespace.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { PacketLoss } from "./machine.ts";
import { packetFilter } from "./packet-filter.ts";

const run = promisify(execFile);

export const BRIDGE = "quorate0";
/**
 * The bridge's fixed MAC address. Without a fixed address, a bridge uses the address of one of its
 * interfaces, which changes as machines boot and stop. Machines with the old address in their ARP
 * cache then cannot reach the power switch.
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

/** Removes the bridge. All machines must be off. */
export async function removeBridge(): Promise<void> {
  await ip("link", "del", BRIDGE);
}

/** Gives a machine a network card that is connected to the bridge. */
export async function plugIn({ port, pid, card = "eth0", bridge = BRIDGE }: Cable): Promise<void> {
  await ip("link", "add", port, "type", "veth", "peer", "name", card, "netns", String(pid));
  await ip("link", "set", port, "master", bridge, "up");
}

/**
 * Removes a machine's interface from the bridge, if the interface exists. After a power cut the
 * kernel removes the interface too, but only with a delay.
 */
export async function unplug(port: string): Promise<void> {
  await ip("link", "del", port).catch(() => undefined);
}

/**
 * Blocks or unblocks a bridge port. A blocked port keeps its carrier but forwards nothing, as
 * during a spanning tree change.
 */
export async function setPortForwarding(port: string, isForwarding: boolean): Promise<void> {
  await ip("link", "set", port, ...(isForwarding ? ["master", BRIDGE] : ["nomaster"]));
}

/**
 * Replaces the packet loss rules of a bridge port, for both directions at once. A rule's direction
 * is from the machine's point of view, so "out" applies to the port's ingress.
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
