/** Reboots the machine in an orderly way, so that the node leaves the cluster cleanly. */
import { readFile } from "node:fs/promises";
import { QuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { runProcess } from "../process/spawn.ts";
import type { RunResult } from "../process/supervise-process.ts";
import { whyShared } from "./machine-reboot.ts";

export interface SystemdPower {
  /** Resolves with the reason why `reboot` would be refused, or with null. */
  whyNoReboot(): Promise<string | null>;
  /** True if the machine is shutting down. */
  isStopping(): Promise<boolean>;
  /** Resolves once systemd has accepted the order. */
  reboot(): Promise<void>;
}

const TIMEOUT_MS = 30_000;

export function systemdPower(config: Pick<QuorateConfig, "nats">): SystemdPower {
  async function whyNoReboot(): Promise<string | null> {
    const shared = await whyShared(config, ["/proc/self/ns/net", "/proc/1/ns/net"]).catch(
      () => "this process may not inspect the machine",
    );
    if (shared !== null) return `the node may share its machine with others: ${shared}`;
    const first = await readFile("/proc/1/comm", "utf8");
    return first.trim() === "systemd" ? null : "its machine does not run systemd";
  }
  const isStopping = async (): Promise<boolean> =>
    (await whyNoReboot()) === null &&
    (await systemctl("is-system-running")).stdout.trim() === "stopping";
  return {
    whyNoReboot,
    isStopping,
    async reboot() {
      const why = await whyNoReboot();
      if (why !== null) throw new QuorateError("QUORATE_UNSAFE", `the reboot is refused: ${why}`);
      const { code, stderr } = await systemctl("reboot");
      // The shutdown may end the connection to systemd before its answer
      if (code === 0 || (await isStopping())) return;
      const message = `\`systemctl reboot\` failed: ${stderr.trim().split("\n")[0] || "no answer"}`;
      throw new QuorateError("QUORATE_SPAWN_FAILED", message);
    },
  };
}

function systemctl(verb: string): Promise<RunResult> {
  const env = { PATH: "/usr/bin:/bin" };
  return runProcess({ command: "/bin/systemctl", args: [verb], env, timeoutMs: TIMEOUT_MS }).result;
}
