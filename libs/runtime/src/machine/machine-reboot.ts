/**
 * Reboots the machine at once, without stopping anything: the last answer of a node that must end.
 */
import { readlink, writeFile } from "node:fs/promises";
import type { QuorateConfig } from "../config/config-schema.ts";
import { exists } from "../files.ts";
import { isLoopback } from "../host-port.ts";
import { runProcess } from "../process/spawn.ts";

/** Nothing here has a default: whoever calls must say which machine is meant. */
export interface RebootMeans {
  /** The program `reboot`. */
  readonly command: string;
  /**
   * Takes one letter for the kernel; for when the command hangs, on a file system that is gone say.
   * Null: what it reboots is more than this machine.
   */
  readonly sysrq: string | null;
}

const COMMAND = "/sbin/reboot";
const SYSRQ = "/proc/sysrq-trigger";
/** Of the kernel's first namespace for processes (PROC_PID_INIT_INO), where no container is. */
const FIRST_NAMESPACE = "pid:[4026531836]";
const COMMAND_MS = 5_000;
const REBOOT_NOW = "b";

/**
 * Whoever is still there when it resolves was not rebooted yet. @throws when the kernel cannot be
 * told.
 */
export async function rebootMachine(
  { command, sysrq }: RebootMeans,
  timeoutMs: number = COMMAND_MS,
): Promise<void> {
  if (await exists(command)) {
    const args = ["--force", "--force"];
    await runProcess({ command, args, env: {}, timeoutMs }).result;
  }
  if (sysrq === null) throw new Error(`${command} did not end this container`);
  await writeFile(sysrq, REBOOT_NOW, { flag: "r+" });
}

/** @throws also where the node is not a machine of its own. */
export async function rebootThisMachine(config: Pick<QuorateConfig, "nats">): Promise<void> {
  const shared = await whyShared(config, ["/proc/self/ns/net", "/proc/1/ns/net"]);
  if (shared !== null) throw new Error(`this machine is not the node's own: ${shared}`);
  await rebootMachine({ command: COMMAND, sysrq: await sysrqOf("/proc/self/ns/pid") });
}

/** In a container the command ends that alone, but the kernel would reboot the whole machine. */
export async function sysrqOf(namespace: string): Promise<string | null> {
  return (await readlink(namespace)) === FIRST_NAMESPACE ? SYSRQ : null;
}

/**
 * A cluster for tests has all its nodes on one machine. `networks`: of this process, and of the
 * machine.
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
