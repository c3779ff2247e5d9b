/** Reboots the machine immediately, without stopping anything: the last resort for self-fencing. */
import { readlink, writeFile } from "node:fs/promises";
import { reasonOf } from "@quorate/core";
import { isLoopback } from "@quorate/setup";
import type { QuorateConfig } from "../config/config-schema.ts";
import { exists } from "../files/files.ts";
import { runProcess } from "../process/spawn.ts";

/**
 * The paths used to reboot. They deliberately have no defaults, so that no caller reboots the real
 * machine by accident.
 */
export interface RebootMeans {
  /** Path of the `reboot` program. */
  readonly command: string;
  /** Path of the sysrq trigger. Null in a container, where sysrq would reboot the host. */
  readonly sysrq: string | null;
}

const COMMAND = "/sbin/reboot";
const SYSRQ = "/proc/sysrq-trigger";
/** The kernel's initial PID namespace (PROC_PID_INIT_INO), which is outside any container. */
const FIRST_NAMESPACE = "pid:[4026531836]";
const COMMAND_MS = 5_000;
const REBOOT_NOW = "b";

/**
 * Runs the reboot command, and falls back to sysrq if that hangs, for example on a lost file
 * system. If the promise resolves, the machine has not rebooted yet. Throws if sysrq cannot be
 * triggered.
 */
export async function rebootMachine(
  { command, sysrq }: RebootMeans,
  timeoutMs: number = COMMAND_MS,
): Promise<void> {
  await runReboot(command, timeoutMs);
  if (sysrq === null) throw new Error(`${command} did not stop this container`);
  await writeFile(sysrq, REBOOT_NOW, { flag: "r+" });
}

/**
 * Triggers sysrq, which starts no program and flushes no disk, and falls back to the reboot
 * command. If the promise resolves, the machine has not rebooted yet. Throws if neither works.
 */
export async function resetMachine(
  { command, sysrq }: RebootMeans,
  timeoutMs: number = COMMAND_MS,
): Promise<void> {
  let why = "sysrq is not used in a container";
  try {
    if (sysrq !== null) return await writeFile(sysrq, REBOOT_NOW, { flag: "r+" });
  } catch (error) {
    why = reasonOf(error);
  }
  await runReboot(command, timeoutMs);
  throw new Error(`${why}, and ${command} did not stop the machine`);
}

async function runReboot(command: string, timeoutMs: number): Promise<void> {
  if (!(await exists(command))) return;
  await runProcess({ command, args: ["--force", "--force"], env: {}, timeoutMs }).result;
}

/** Reboots this machine, but throws instead if other nodes may be running on it. */
export async function rebootThisMachine(config: Pick<QuorateConfig, "nats">): Promise<void> {
  await rebootMachine(await meansOfThisMachine(config));
}

/** Resets this machine, but throws instead if other nodes may be running on it. */
export async function resetThisMachine(config: Pick<QuorateConfig, "nats">): Promise<void> {
  await resetMachine(await meansOfThisMachine(config));
}

async function meansOfThisMachine(config: Pick<QuorateConfig, "nats">): Promise<RebootMeans> {
  const shared = await whyShared(config, ["/proc/self/ns/net", "/proc/1/ns/net"]);
  if (shared !== null) throw new Error(`the node may share this machine with others: ${shared}`);
  return { command: COMMAND, sysrq: await sysrqOf("/proc/self/ns/pid") };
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
