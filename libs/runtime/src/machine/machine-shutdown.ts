/** Asks systemd whether this machine is shutting down or rebooting. */
import { runProcess } from "../process/spawn.ts";

const TIMEOUT_MS = 500;

/**
 * True if systemd reports a shutdown or reboot. False if systemd is absent or does not answer in
 * time. `path` is the PATH for `systemctl`.
 */
export async function isMachineStopping(
  path: string | undefined = process.env["PATH"],
  timeoutMs: number = TIMEOUT_MS,
): Promise<boolean> {
  const { result } = runProcess({
    command: "systemctl",
    args: ["is-system-running"],
    env: { PATH: path ?? "/usr/bin:/bin" },
    timeoutMs,
  });
  return (await result).stdout.trim() === "stopping";
}
