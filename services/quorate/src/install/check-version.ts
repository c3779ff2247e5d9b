/** Checks that a new version can run on this machine before it replaces the current one. */
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { runProcess } from "@quorate/runtime";

/**
 * The services to test. Each is started without a configuration, so it loads all its modules and
 * then exits.
 */
const PROGRAMS = ["policy-engine", "membership", "executor", "fencing-gateway", "notifier"];
const NO_CONFIGURATION = "/dev/null/none";
const TIMEOUT_MS = 120_000;

/** @throws CommandFailure naming the service that does not start, and the reason. */
export async function checkVersion(directory: string): Promise<void> {
  for (const program of PROGRAMS) {
    const command = join(directory, "bin", `quorate-${program}`);
    const { stderr, spawnError, timedOut } = await runProcess({
      command,
      args: [],
      env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", QUORATE_CONFIG: NO_CONFIGURATION },
      timeoutMs: TIMEOUT_MS,
    }).result;
    if (stderr.startsWith(`quorate-${program} cannot start (`)) continue;
    const why =
      spawnError ?? (timedOut ? `it did not exit within ${TIMEOUT_MS} ms` : stderr.trim());
    throw new CommandFailure(
      EXIT.unavailable,
      `nothing was changed, because quorate-${program} of this version does not run here: ${why}`,
    );
  }
}
