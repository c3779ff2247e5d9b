/** Whether this machine is being shut down or rebooted, by systemd's own word. */
import { runProcess } from "../process/spawn.ts";

const TIMEOUT_MS = 500;

/**
 * Where there is no systemd, or no answer in time: false. `path`: where `systemctl` is looked for.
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
