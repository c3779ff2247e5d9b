/**
 * Agents of the field call Pacemaker's tools, such as `crm_attribute`. With this environment they
 * find ours, also where a Pacemaker is installed: its own tools would talk to a cluster that is not
 * there.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { serviceAddress } from "../rpc/service-address.ts";

/** Beside a program of the npm package, and in a package beside theirs in a built tree. */
const COMMAND = ["quorate.js", "../../../quorate/dist/quorate.js"];

export interface ToolEnvironmentOptions {
  /** See `findShippedFiles`. */
  readonly shipped: string;
  /** `paths.run` */
  readonly run: string;
  /** Where programs of the service are. */
  readonly programs: string;
  /** For all other programs. */
  readonly path: string;
}

export function toolEnvironment({
  shipped,
  run,
  programs,
  path,
}: ToolEnvironmentOptions): Readonly<Record<string, string>> {
  const command = COMMAND.map((file) => join(programs, file)).find((file) => existsSync(file));
  return {
    PATH: `${join(shipped, "tools")}:${path}`,
    QUORATE_ATTRIBUTES: join(run, "attributes.sock"),
    QUORATE_SOCKET: serviceAddress(run, "policy-engine"),
    // Without it the tools look for `quorate`
    ...(command === undefined ? {} : { QUORATE_NODE: process.execPath, QUORATE_CLI: command }),
  };
}
