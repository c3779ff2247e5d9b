/** Runs the check that the Debian package and the RPM also run before they change a file. */
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { runSystemProgram } from "../run-system-program.ts";

const SCRIPT = "deploy/host/check-upgrade";
/** Longer than the script's own limits together. */
const TIMEOUT_MS = 300_000;

/**
 * Checks that the version in the directory `source` may be installed on this node. Returns the
 * warnings, if any, about a node that is stopped, or whose administrator has overridden the check.
 * @throws CommandFailure with the reasons and their remedies.
 */
export async function checkUpgrade(source: string): Promise<string> {
  const script = join(source, SCRIPT);
  const { code, stderr } = await runSystemProgram("sh", [script], TIMEOUT_MS);
  if (code === 0) return stderr;
  throw new CommandFailure(EXIT.unsafe, stderr.trim() || `${script} did not finish`);
}
