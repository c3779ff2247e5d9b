/** Whether a version can run on this machine, tried before it replaces the one that does. */
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { runProcess } from "@quorate/runtime";

/** Each loads all its modules, and then ends because it finds no configuration. */
const PROGRAMS = ["policy-engine", "membership", "executor", "fencing-gateway", "notifier"];
const NO_CONFIGURATION = "/dev/null/none";
const TIMEOUT_MS = 120_000;

/** @throws CommandFailure that says which program does not start, and why. */
export async function checkVersion(folder: string): Promise<void> {
  for (const program of PROGRAMS) {
    const command = join(folder, "bin", `quorate-${program}`);
    const { stderr, spawnError, timedOut } = await runProcess({
      command,
      args: [],
      env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", QUORATE_CONFIG: NO_CONFIGURATION },
      timeoutMs: TIMEOUT_MS,
    }).result;
    if (stderr.startsWith(`quorate-${program} cannot start (`)) continue;
    const why = spawnError ?? (timedOut ? `no end within ${TIMEOUT_MS} ms` : stderr.trim());
    throw new CommandFailure(
      EXIT.unavailable,
      `nothing was changed, because quorate-${program} of this version does not run here: ${why}`,
    );
  }
}
