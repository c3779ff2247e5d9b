/** The kernel that a crashed machine runs while it writes its dump. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { plugIn, unplug } from "../testbed/bridge.ts";
import type { FencingCluster } from "./fencing-cluster.ts";

const PORT = "crash-kernel";
const REPLAY = join(import.meta.dirname, "../../../libs/fixtures/src/replay-crash.ts");

/**
 * Crashes the node, whose power stays on, and runs `fence_kdump_send` from its address. Returns a
 * function that ends the dump and reboots the machine. With `reportPort`, a recorded oops is first
 * sent to that port of the peers.
 */
export async function panic(
  cluster: FencingCluster,
  node: string,
  reportPort?: number,
): Promise<() => Promise<void>> {
  const { nodes, networkBits } = cluster.layout;
  const peers = nodes.filter(({ name }) => name !== node).map(({ address }) => address);
  const { address } = cluster.machine(node).place;
  const report = [process.execPath, REPLAY, "fatal-oops", address, reportPort, ...peers].join(" ");
  const script = [
    "echo the namespace exists",
    "until ip link set eth0 up 2>/dev/null; do sleep 0.1; done",
    `ip addr add ${address}/${networkBits} dev eth0`,
    ...(reportPort === undefined
      ? []
      : ["until ip link show eth0 | grep -q LOWER_UP; do sleep 0.1; done", report]),
    `exec ${cluster.fencePrograms.kdumpSend} --interval 1 ${peers.join(" ")}`,
  ];
  await cluster.crash(node);
  const kernel = spawn("unshare", ["--net", "sh", "-c", script.join("\n")], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  await once(kernel.stdout, "data");
  await plugIn({ port: PORT, pid: kernel.pid! });
  return async () => {
    await unplug(PORT);
    kernel.kill("SIGKILL");
    await cluster.reboot(node);
  };
}
