/**
 * Checks that a new Quorate version can run on this machine, before the new version replaces the
 * current version.
 */
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { runProcess } from "@quorate/runtime";

/**
 * The services to test. Each service is started without a configuration file, which makes it load
 * all its modules and then exit.
 */
const PROGRAMS = ["policy-engine", "membership", "executor", "fencing-gateway", "notifier"];
const NO_CONFIGURATION = "/dev/null/none";
const TIMEOUT_MS = 120_000;

/**
 * Test-starts each service of the Quorate version in `directory`.
 * @throws CommandFailure naming the service that does not start, and the reason.
 */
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
