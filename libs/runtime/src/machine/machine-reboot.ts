/** Reboots the machine immediately, without stopping anything: the last resort for self-fencing. */
import { readlink, writeFile } from "node:fs/promises";
import type { QuorateConfig } from "../config/config-schema.ts";
import { exists } from "../files.ts";
import { isLoopback } from "../host-port.ts";
import { runProcess } from "../process/spawn.ts";

/**
 * The paths used to reboot. They deliberately have no defaults, so that no caller reboots the real
 * machine by accident.
 */
export interface RebootMeans {
  /** Path of the `reboot` program. */
  readonly command: string;
  /**
   * Path of the sysrq trigger, used if the reboot command hangs, for example on a lost file system.
   * Null in a container, where sysrq would reboot the host.
   */
  readonly sysrq: string | null;
}

const COMMAND = "/sbin/reboot";
const SYSRQ = "/proc/sysrq-trigger";
/** The kernel's initial PID namespace (PROC_PID_INIT_INO), which is outside any container. */
const FIRST_NAMESPACE = "pid:[4026531836]";
const COMMAND_MS = 5_000;
const REBOOT_NOW = "b";

/**
 * Runs the reboot command, and falls back to sysrq. If the promise resolves, the machine has not
 * rebooted yet. Throws if sysrq cannot be triggered.
 */
export async function rebootMachine(
  { command, sysrq }: RebootMeans,
  timeoutMs: number = COMMAND_MS,
): Promise<void> {
  if (await exists(command)) {
    const args = ["--force", "--force"];
    await runProcess({ command, args, env: {}, timeoutMs }).result;
  }
  if (sysrq === null) throw new Error(`${command} did not stop this container`);
  await writeFile(sysrq, REBOOT_NOW, { flag: "r+" });
}

/** Reboots this machine, but throws instead if other nodes may be running on it. */
export async function rebootThisMachine(config: Pick<QuorateConfig, "nats">): Promise<void> {
  const shared = await whyShared(config, ["/proc/self/ns/net", "/proc/1/ns/net"]);
  if (shared !== null) throw new Error(`the node may share this machine with others: ${shared}`);
  await rebootMachine({ command: COMMAND, sysrq: await sysrqOf("/proc/self/ns/pid") });
}

/**
 * Returns the path of the sysrq trigger, or null in a container, where sysrq would reboot the host.
 */
export async function sysrqOf(namespace: string): Promise<string | null> {
  return (await readlink(namespace)) === FIRST_NAMESPACE ? SYSRQ : null;
}

/**
 * Checks whether several nodes may share this machine, as in a test cluster. Returns the evidence
 * as text, or null if there is none. `networks` holds the paths of the network namespace links of
 * this process and of PID 1.
 */
export async function whyShared(
  { nats }: { readonly nats: Pick<QuorateConfig["nats"], "servers"> },
  networks: readonly [own: string, machine: string],
): Promise<string | null> {
  const hosts = nats.servers.map((server) => new URL(server).hostname.replace(/^\[|\]$/g, ""));
  if (hosts.length > 1 && hosts.every(isLoopback)) return "all nodes have a loopback address";
  const [own, machine] = await Promise.all(networks.map((path) => readlink(path)));
  return own === machine ? null : "this process has a network namespace of its own";
}
