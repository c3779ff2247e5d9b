/** The network that the machines are joined by. The test itself is on it too, as a client. */
import { execFile } from "node:child_process";
import { readlinkSync } from "node:fs";
import { promisify } from "node:util";

const run = promisify(execFile);
const BRIDGE = "lan0";
const SECOND_BRIDGE = "san0";

/** Address of the test, where the power switch answers. */
export const TEST_ADDRESS = "10.77.0.250";

export async function makeNetwork(): Promise<void> {
  await ip("link", "set", "lo", "up");
  await ip("link", "add", BRIDGE, "type", "bridge");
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
