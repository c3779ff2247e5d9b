/**
 * Existing agents call Pacemaker's tools, such as `crm_attribute`. This environment makes the
 * agents run Quorate's replacements for those tools even if Pacemaker is installed, because
 * Pacemaker's own tools would find no cluster.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { serviceAddress } from "../rpc/service-address.ts";

export interface ToolEnvironmentOptions {
  /** The directory that `findShippedFiles` returns. */
  readonly shipped: string;
  /** The run directory (`paths.run`). */
  readonly run: string;
  /** The directory of the service's own program. */
  readonly programs: string;
  /** The PATH for all other programs. */
  readonly path: string;
}

export function toolEnvironment({
  shipped,
  run,
  programs,
  path,
}: ToolEnvironmentOptions): Readonly<Record<string, string>> {
  const command = join(programs, "quorate.js");
  return {
    PATH: `${join(shipped, "tools")}:${path}`,
    QUORATE_ATTRIBUTES: join(run, "attributes.sock"),
    QUORATE_SOCKET: serviceAddress(run, "policy-engine"),
    // Without these variables, the tools have to search for the `quorate` command.
    ...(existsSync(command) ? { QUORATE_NODE: process.execPath, QUORATE_CLI: command } : {}),
  };
}
