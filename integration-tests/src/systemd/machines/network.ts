/** The network that the machines are joined by. The test itself is on it too, as a client. */
import { execFile } from "node:child_process";
import { readlinkSync } from "node:fs";
import { promisify } from "node:util";
import { packetFilter } from "../../testbed/packet-filter.ts";

const run = promisify(execFile);
const BRIDGE = "lan0";
/** Without an address of its own a bridge borrows a port's, and loses it when that port goes. */
const BRIDGE_MAC = "02:00:0a:4d:00:fa";
const SECOND_BRIDGE = "san0";

/** Address of the test, where the power switch answers. */
export const TEST_ADDRESS = "10.77.0.250";

export async function makeNetwork(): Promise<void> {
  await ip("link", "set", "lo", "up");
  await ip("link", "add", BRIDGE, "address", BRIDGE_MAC, "type", "bridge");
  await ip("addr", "add", `${TEST_ADDRESS}/24`, "dev", BRIDGE);
  await ip("link", "set", BRIDGE, "up");
}

export async function removeNetwork(): Promise<void> {
  await ip("link", "del", BRIDGE);
  await ip("link", "del", SECOND_BRIDGE).catch(() => undefined); // nobody needed it
}

/**
 * The card vanishes with the machine; what is left of its cable is taken away before the next one.
 */
export async function plugIn(name: string, pid: number): Promise<void> {
  await ip("link", "del", name).catch(() => undefined);
  const peer = ["peer", "name", "eth0", "netns", String(pid)];
  await ip("link", "add", name, "type", "veth", ...peer);
  await ip("link", "set", name, "master", BRIDGE, "up");
}

/** Name of the switch port that a machine is plugged into. */
export function portOf(machine: string): string {
  return `to-${machine}`;
}

/** A blocked port keeps its carrier and forwards nothing, as during a spanning tree change. */
export async function setForwarding(machine: string, isForwarding: boolean): Promise<void> {
  const bridge = isForwarding ? ["master", BRIDGE] : ["nomaster"];
  await ifPlugged(ip("link", "set", portOf(machine), ...bridge));
}

/** Drops that share of the IPv4 packets to the machine, at random; 0 ends the loss. */
export async function setPacketLoss(machine: string, percent: number): Promise<void> {
  const port = ["dev", portOf(machine)];
  const program = packetFilter([{ direction: "in", peer: null, percent }]);
  const filter = "egress handle 1 prio 1 protocol all bpf da bytecode".split(" ");
  await ifPlugged(run("tc", ["qdisc", "replace", ...port, "clsact"]));
  await ifPlugged(run("tc", ["filter", "replace", ...port, ...filter, program]));
}

/** The port of a machine that was switched off is gone, and comes back in its normal state. */
async function ifPlugged(change: Promise<unknown>): Promise<void> {
  await change.catch((error: unknown) => {
    if (!/Cannot find device|No such device/.test(String(error))) throw error;
  });
}

/**
 * A second network, until the machine is switched off. `root`: its file system as seen from here,
 * which names its first process.
 */
export async function plugIntoSecond(name: string, root: string, address: string): Promise<void> {
  const pid = /\/proc\/(\d+)\//.exec(readlinkSync(root))?.[1];
  if (pid === undefined) throw new Error(`${name} is off`);
  await ip("link", "add", SECOND_BRIDGE, "type", "bridge").catch(() => undefined); // it is there
  await ip("link", "set", SECOND_BRIDGE, "up");
  const cable = `san-${name}`;
  await ip("link", "del", cable).catch(() => undefined);
  await ip("link", "add", cable, "type", "veth", "peer", "name", "eth1", "netns", pid);
  await ip("link", "set", cable, "master", SECOND_BRIDGE, "up");
  const inside = ["--target", pid, "--net", "ip"];
  await run("nsenter", [...inside, "addr", "add", `${address}/24`, "dev", "eth1"]);
  await run("nsenter", [...inside, "link", "set", "eth1", "up"]);
}

async function ip(...args: readonly string[]): Promise<void> {
  await run("ip", args);
}
